import { runScript } from "../lab-cluster";
import type { Lab } from "../../../simulation/lab";
import type { LabMachine } from "../../../simulation/lab/machine";
import { bootPlainMachine } from "../../../simulation/lab/plain-machine";
import type { HostAddresses } from "./host-stack";

/** Two networks: the second one is behind a router, so nobody can connect to the host there. */
const NETWORKS = [
  { cidr: "192.168.1.0/24", prefix: "192.168.1." },
  { cidr: "172.20.7.0/24", prefix: "172.20.7." },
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
 * @param options.together whether all are in the first network instead
 */
export async function bootHosts(
  lab: Lab,
  counts: { readonly masters: number; readonly agents: number },
  { clones = true, together = false } = {},
): Promise<PlainHost[]> {
  const roles = [
    ...Array.from({ length: counts.masters }, (_, index) => ["master", index + 1] as const),
    ...Array.from({ length: counts.agents }, (_, index) => ["agent", index + 1] as const),
  ];
  const address = (index: number) => `${networkOf(index).prefix}${11 + index}`;
  const networkOf = (index: number) => NETWORKS[index === roles.length - 1 && !together ? 1 : 0];
  if (!together) await lab.hide(NETWORKS[1].cidr, address(roles.length - 1));
  return Promise.all(
    roles.map(async ([role, number], index) => {
      const host = address(index);
      const machine = await bootPlainMachine(lab, {
        number: index + 1,
        address: host,
        cidr: networkOf(index).cidr,
        name: `home-${role}-${number}`,
        dnsName: `${role}-${number}.home.arpa`,
      });
      await prepare(machine, clones);
      return { role, host, machine };
    }),
  );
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

async function prepare(machine: LabMachine, isClone: boolean): Promise<void> {
  const clone = `echo ${MACHINE_ID} >/etc/machine-id && systemctl restart systemd-journald`;
  if (isClone) await runScript(machine, clone);
  // sudo notes in a file that somebody has used it
  await machine.run(["su", "--login", USER, "--command", "sudo true"]);
}
