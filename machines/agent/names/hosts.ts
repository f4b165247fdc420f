import { isDnsName } from "./labels";

/** Addresses by name. A name without any is still ours, so nobody else is asked for it. */
export type Hosts = Map<string, Set<string>>;

/** Whether a text looks like an address of IPv4 or IPv6. dnsmasq skips one that is out of range. */
export const isAddress = (text: string): boolean => /^(?:\d+(?:\.\d+){3}|[\da-f]*:[\da-f:.]+)$/i.test(text);

export function addHost(hosts: Hosts, name: string, addresses: Iterable<string>): void {
  if (!isDnsName(name)) return;
  const all = hosts.get(name) ?? new Set();
  for (const address of addresses) if (isAddress(address)) all.add(address);
  hosts.set(name, all);
}

/** A file for dnsmasq's `--addn-hosts`. */
export function hostsFile(hosts: Hosts): string {
  const lines: string[] = [];
  for (const [name, addresses] of hosts) for (const address of addresses) lines.push(`${address} ${name}\n`);
  return lines.join("");
}

/**
 * Lines for dnsmasq's `--servers-file` that send all questions about some names to certain servers, or with an empty text to none.
 * The names below them are exempt: an alias `app` must not hide `example.app`.
 */
export function serverLines(names: Iterable<string>, servers: readonly string[]): string {
  return [...names]
    .flatMap((name) => [...servers.map((server) => `server=/${name}/${server}\n`), `server=/*.${name}/#\n`])
    .join("");
}
