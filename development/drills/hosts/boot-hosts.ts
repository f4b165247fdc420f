import { runScript } from "../lab-cluster";
import type { Lab } from "../../../tools/simulation/lab";
import { bootVerdict } from "../../../tools/simulation/lab/boot-verdict";
import type { LabMachine } from "../../../tools/simulation/lab/machine";
import { within } from "../../../tools/simulation/lab/within";
import type { HostAddresses } from "./host-stack";

/** How long a plain machine may take to boot, in seconds. */
const BOOT_SEC = 120;

/** Two networks: the second one is behind a router, so nobody can connect to the host there. */
const NETWORKS = [
  { id: "subnet-0000000000000000a", cidr: "192.168.1.0/24", prefix: "192.168.1." },
  { id: "subnet-0000000000000000b", cidr: "172.20.7.0/24", prefix: "172.20.7." },
] as const;

/** User that logs in. */
const USER = "admin";

/** A plain machine, and its role in the cluster it will be in. */
export interface PlainHost {
  readonly role: "master" | "agent";
  /** Address to which Terraform connects. */
  readonly host: string;
  readonly machine: LabMachine;
}

/**
 * Boots Debian machines without any user-data. The last agent is alone in the second network.
 *
 * @param options.clones whether all have the same machine id
 */
export async function bootHosts(
  lab: Lab,
  counts: { readonly masters: number; readonly agents: number },
  { clones = true } = {},
): Promise<PlainHost[]> {
  for (const { id, cidr } of NETWORKS) {
    await lab.hooks.created?.("aws_subnet", { id, cidr_block: cidr });
  }
  const roles = [
    ...Array.from({ length: counts.masters }, (_, index) => ["master", index + 1] as const),
    ...Array.from({ length: counts.agents }, (_, index) => ["agent", index + 1] as const),
  ];
  const address = (index: number) => `${networkOf(index).prefix}${11 + index}`;
  const networkOf = (index: number) => NETWORKS[index === roles.length - 1 ? 1 : 0];
  await lab.hide(NETWORKS[1].cidr, address(roles.length - 1));
  const hosts = await Promise.all(
    roles.map(async ([role, number], index) => {
      const [network, host] = [networkOf(index), address(index)];
      const id = `i-${String(index + 1).padStart(17, "0")}`;
      await lab.hooks.created?.("aws_instance", {
        ...{ id, subnet_id: network.id, private_ip: host, private_dns: `${role}-${number}.home.arpa` },
        tags: { Name: `home-${role}-${number}` },
      });
      return { role, host, machine: lab.machine(id) as LabMachine };
    }),
  );
  await Promise.all(hosts.map(({ machine }) => booted(machine, clones)));
  return hosts;
}

/** `context.hosts` of cdktf.json for these machines. The last agent holds the volumes, because the drills remove the first. */
export function hostsContext(hosts: readonly PlainHost[]): object {
  const { masters, agents } = addressesByRole(hosts);
  return { user: USER, masters, agents, volumeHost: agents.at(-1) };
}

/** The addresses of these machines. */
export function addressesByRole(hosts: readonly PlainHost[]): HostAddresses {
  const of = (role: string) => hosts.filter((host) => host.role === role).map(({ host }) => host);
  return { masters: of("master"), agents: of("agent") };
}

/** Id that all machines have, as clones of one have. Weave would give their routers the same name. */
const MACHINE_ID = "0123456789abcdef0123456789abcdef";

async function booted(machine: LabMachine, isClone: boolean): Promise<void> {
  await within(BOOT_SEC, machine.address, () => {
    const { errors } = bootVerdict(machine) ?? { errors: ["it has not ended"] };
    if (errors.length > 0) throw new Error(`cloud-init: ${errors.join("; ")}`);
  });
  const clone = `echo ${MACHINE_ID} >/etc/machine-id && systemctl restart systemd-journald`;
  if (isClone) await runScript(machine, clone);
  // sudo notes in a file that somebody has used it
  await machine.run(["su", "--login", USER, "--command", "sudo true"]);
}
