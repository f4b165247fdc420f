import { changedLines } from "../changed-lines";
import { mustSucceed, runScript } from "../lab-cluster";
import type { PlainHost } from "./boot-hosts";

/** Paths that change by themselves, caches, logs and backups of programs that install packages, and a disk of the lab. */
const VOLATILE = [
  ...["/dev", "/proc", "/run", "/sys", "/tmp", "/var/tmp", "/var/backups", "/var/cache", "/var/log"],
  ...["/var/lib/apt", "/var/lib/cloud", "/var/lib/dpkg", "/var/lib/systemd", "/var/lib/ucf", "*/.cache"],
  ...["/etc/passwd-", "/etc/group-", "/etc/shadow-", "/etc/gshadow-"],
  "/var/lib/docker",
];

const SKIPPED = VOLATILE.map((path) => `-path '${path}'`).join(" -o ");

/** Prints a line for each package, each link of the network, each user, and each file with its owner, mode and checksum. */
const FOOTPRINT = `
set -euo pipefail
dpkg-query --show --showformat 'package \${Package} \${Version} \${db:Status-Status}\\n'
ip -brief link | sed 's/^\\([^ @]*\\).*/interface \\1/'
sysctl net.ipv4.ip_forward net.ipv4.tcp_retries2
find / -xdev \\( ${SKIPPED} \\) -prune -o -printf '%y %m %u %g %p %l\\n' -type f -exec cksum {} +`;

/** Lines of each host, by its address. */
export type Footprints = ReadonlyMap<string, ReadonlySet<string>>;

/** Notes packages, users, files and network of each host. */
export async function footprints(hosts: readonly PlainHost[]): Promise<Footprints> {
  const found = await Promise.all(
    hosts.map(async ({ host, machine }) => {
      const lines = (await runScript(machine, FOOTPRINT)).split("\n");
      return [host, new Set(lines)] as const;
    }),
  );
  return new Map(found);
}

/**
 * Compares the hosts with their footprints.
 *
 * @param ignored lines that may differ
 * @throws Error with the lines that differ, by host
 */
export async function changedSince(
  hosts: readonly PlainHost[],
  before: Footprints,
  ignored?: RegExp,
): Promise<void> {
  const now = await footprints(hosts);
  const differences = hosts.flatMap(({ host, role }) => {
    const changed = changedLines(before.get(host) ?? [], now.get(host) ?? []);
    const lines = changed.filter((line) => ignored?.test(line) !== true);
    return lines.length === 0 ? [] : [`${role} ${host}:`, ...lines.slice(0, SHOWN), `${lines.length} in all`];
  });
  if (differences.length > 0) throw new Error(differences.join("\n"));
}

/** Number of differences shown for each host. */
const SHOWN = 60;

/** Sets each machine's `address` to the one at which its cluster knows it. */
export async function takeAddresses(hosts: readonly Pick<PlainHost, "machine">[]): Promise<void> {
  for (const { machine } of hosts) {
    const facts = await mustSucceed(machine, "cat", "/etc/cdktf-mesos/facts.env");
    machine.knownAs = /^NODE_ADDRESS="(.*)"$/m.exec(facts)?.[1];
  }
}
