import { METRICS_PORT, PORT_RULES, type Role, SSH_PORT } from "../../../lib/contracts/ports";
import type { LabMachine } from "../../../simulation/lab/machine";
import { type LabCluster, mustSucceed } from "../lab-cluster";

/** A listening socket. */
interface Listener {
  /** `tcp` or `udp`. */
  readonly protocol: string;
  readonly address: string;
  readonly port: number;
  readonly process: string;
}

/** Ports on which machines listen although no other machine of the cluster connects to them, with the reason. */
const OWN: Readonly<Record<string, readonly Role[]>> = {
  // from adminCidrs, or the bastion
  [`tcp/${SSH_PORT}`]: ["masters", "agents"],
  // DNS, for the agent's own tasks
  "tcp/53": ["agents"],
  "udp/53": ["agents"],
  // metrics, for the agent's own tasks
  [`tcp/${METRICS_PORT}`]: ["agents"],
  // the router or the shop's edge router, from shopCidrs
  "tcp/80": ["agents"],
  "tcp/443": ["agents"],
};

/** Ports on which nothing has to listen: ZooKeeper is alone here, and a router listens only while there are routes. */
const MAY = ["tcp/2888", "tcp/3888", "tcp/80", "tcp/443", "udp/6783"];

/** The port of Weave's fast data path. The real Weave has none if the kernel lacks openvswitch. */
const FAST_PATH = "udp/6784";

/**
 * Checks that every machine listens on exactly the expected ports.
 *
 * @throws Error with the unexpected and the missing ports
 */
export async function listensAsDocumented({ masters, agents }: LabCluster): Promise<void> {
  for (const [role, machines] of [["masters", masters] as const, ["agents", agents] as const]) {
    const expected = expectedPorts(role);
    for (const machine of machines) {
      const open = (await listeners(machine)).filter(({ address }) => !/^(127\.|\[::1\])/.test(address));
      const besides = open.filter((one) => !expected.has(nameOf(one)));
      const there = new Set(open.map(nameOf));
      const optional = (await hasFastPath(machine)) ? MAY : [...MAY, FAST_PATH];
      const missing = [...expected].filter((name) => !there.has(name) && !optional.includes(name));
      if (besides.length > 0 || missing.length > 0) {
        const named = besides.map((one) => `${one.address}:${nameOf(one)} of ${one.process}`);
        throw new Error(
          `${machine.address} must listen on ${[...expected].join(" ")} only, got also: ` +
            `${named.join(", ") || "none"}; missing: ${missing.join(" ") || "none"}`,
        );
      }
    }
  }
}

/** The simulated Weave has a link of the same name, at the other port. */
async function hasFastPath(machine: LabMachine): Promise<boolean> {
  return (await mustSucceed(machine, "ip", "-details", "link")).includes("dstport 6784");
}

/** Ports on which machines of a role are expected to listen. */
function expectedPorts(role: Role): ReadonlySet<string> {
  const rules = PORT_RULES.filter(({ to, ports }) => to === role && ports !== undefined);
  const between = rules.flatMap(({ protocol, ports: [first, last] = [0, 0] }) =>
    Array.from({ length: last - first + 1 }, (_, index) => `${protocol}/${first + index}`),
  );
  const own = Object.entries(OWN).filter(([, roles]) => roles.includes(role));
  return new Set([...between, ...own.map(([name]) => name)]);
}

const nameOf = ({ protocol, port }: Listener) => `${protocol}/${port}`;

async function listeners(machine: LabMachine): Promise<Listener[]> {
  const lines = (await mustSucceed(machine, "ss", "-H", "-lntup")).trim().split("\n");
  return lines.map((line) => {
    const [protocol = "", , , , local = "", , process = "kernel"] = line.split(/\s+/);
    const at = local.lastIndexOf(":");
    return { protocol, address: local.slice(0, at), port: Number(local.slice(at + 1)), process };
  });
}
