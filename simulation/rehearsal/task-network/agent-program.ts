/** The files by which `agent network` knows its machine and its containers, and those in which it reports. */
import * as fs from "node:fs";
import * as path from "node:path";
import { eventually } from "../../aws/account/eventually";
import type { Machine } from "../machine";

/** A folder for each container. They are no real control groups, so rules that name one match no packet. */
export const GROUPS = "/sys/fs/cgroup/mesos";
export const NAMES = "/run/cdktf-mesos-names";
export const ALIASES = "/run/cdktf-mesos-aliases";
export const PROTECTION = "/run/cdktf-mesos-protection";

/** The first folder in its `PATH`. */
const PROGRAMS = "/run/agent-programs";

/** The time limits of the real `await-rules`, in seconds. */
const [REQUIRED_SEC, OPTIONAL_SEC] = [120, 10];

/** A table with each kind of rule that needs a kernel module of its own. */
const PROBE = `table inet probe {
  chain filter { type filter hook output priority 0; ct zone set 0; socket cgroupv2 level 1 "mesos" reject; }
  chain translate { type nat hook output priority 0; numgen random mod 2 0 dnat ip to 192.0.2.1; }
}
`;

const NOT_FILTERED =
  "Protection is not enforced, so a missing link goes unnoticed, and names point to replicas instead of fixed addresses.";
const NO_CONNTRACK =
  "Open connections to a fixed address stay with a replica that has ended. To end them as an agent does, install conntrack.";

/** The packet filters that an agent has on this computer. */
export interface Filters {
  /** Whether rules reach the kernel. */
  readonly work: boolean;
  /** Sentences about what is missing. */
  readonly advice?: string;
}

/** Whether an agent runs the program. Those of an existing cluster do not. */
export function runsAgentProgram({ root }: Pick<Machine, "root">): boolean {
  return fs.existsSync(`${root}/etc/systemd/system/mesos-network.service`);
}

/** The hardware address that belongs to the address of a task or of an agent. */
export function macOf(address: string): string {
  return [2, 0, ...address.split(".")].map((byte) => Number(byte).toString(16).padStart(2, "0")).join(":");
}

/** Gives an agent that has just booted the files that the program expects. */
export function prepareAgentProgram({ root, address }: Machine): void {
  fs.rmSync(root + GROUPS, { recursive: true, force: true });
  for (const folder of [GROUPS, PROGRAMS, "/sys/class/net/weave"])
    fs.mkdirSync(root + folder, { recursive: true });
  fs.writeFileSync(`${root}/sys/class/net/weave/address`, `${macOf(address)}\n`);
  // nft lists refused connections with these names.
  fs.writeFileSync(`${root}/etc/protocols`, "icmp 1\ntcp 6\nudp 17\n");
  // It only has dnsmasq read its files again. The rehearsal reads them for each query.
  fs.symlinkSync("/bin/true", `${root}${PROGRAMS}/systemctl`);
}

/**
 * Gives the program this computer's nft and conntrack, if they work. All other programs of the agent keep the simulated ones.
 *
 * @param folders in which they are looked for
 */
export async function installFilters(
  machine: Machine,
  folders: readonly string[] = ["/usr/sbin", "/usr/bin"],
): Promise<Filters> {
  const find = (name: string) =>
    folders.map((folder) => path.join(folder, name)).find((file) => fs.existsSync(file));
  const install = (file: string) =>
    fs.symlinkSync(file, path.join(machine.root, PROGRAMS, path.basename(file)));
  const [nft, conntrack] = [find("nft"), find("conntrack")];
  if (nft === undefined) return { work: false, advice: `${NOT_FILTERED} For both, install nftables.` };
  const { code, stderr } = await machine.run([nft, "--check", PROBE]);
  if (code !== 0)
    return {
      work: false,
      advice: `${NOT_FILTERED} This computer's nftables refuses the rules: ${stderr.split("\n")[0]}`,
    };
  install(nft);
  if (conntrack === undefined || (await machine.run([conntrack, "--dump"])).code !== 0)
    return { work: true, advice: NO_CONNTRACK };
  install(conntrack);
  return { work: true };
}

/**
 * Waits as `await-rules` does, or until the container is gone.
 *
 * @returns why its task must not start, if so
 */
export async function awaitRules(
  machine: Machine,
  container: string,
  isProtected: boolean,
): Promise<string | undefined> {
  const { root } = machine;
  if (!isProtected && !fs.existsSync(`${root}${PROTECTION}/follows`)) return undefined;
  const isOver = () => {
    const loaded = fs.statSync(`${root}${PROTECTION}/loaded/${container}`, { throwIfNoEntry: false });
    if (loaded !== undefined && (loaded.size > 0 || !isProtected)) return true;
    return !fs.existsSync(`${root}${GROUPS}/${container}`);
  };
  if ((await eventually(isOver, (isProtected ? REQUIRED_SEC : OPTIONAL_SEC) * 1000)) || !isProtected)
    return undefined;
  return `this task is protected, but its agent has loaded no rules for it in ${REQUIRED_SEC} s; see: journalctl -u mesos-network`;
}
