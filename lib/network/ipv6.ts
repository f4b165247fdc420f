/** IPv6 networks. Only the visitors of routes are in them: machines and tasks talk IPv4. */
import { isIPv6 } from "node:net";
import { Token } from "cdktf";

const BITS = 128;

/** The networks of a list by their family. Values that only Terraform knows count as IPv4, because IPv6 needs other resources. */
export function byFamily(cidrs: string[]): { ipv4: string[]; ipv6: string[] } {
  if (Token.isUnresolved(cidrs)) return { ipv4: cidrs, ipv6: [] };
  const ipv6 = cidrs.filter((one) => !Token.isUnresolved(one) && one.includes(":"));
  return { ipv4: cidrs.filter((one) => !ipv6.includes(one)), ipv6 };
}

/** The bits that all addresses of a network begin with, as zeros and ones; `undefined` unless the text is an IPv6 network or address. */
export function ipv6Prefix(text: string): string | undefined {
  const [, address = "", length = BITS] = /^([^/%]+)(?:\/(0|[1-9]\d*))?$/.exec(text) ?? [];
  if (!isIPv6(address) || Number(length) > BITS) return undefined;
  const [head = "", tail = ""] = shortest(address).split("::").map(bitsOf);
  return (head + tail.padStart(BITS - head.length, "0")).slice(0, Number(length));
}

/** The network with this prefix, like `2001:db8::/32`. */
export function formatIpv6Prefix(prefix: string): string {
  const groups = prefix.padEnd(BITS, "0").match(/.{16}/g) ?? [];
  return `${shortest(groups.map((bits) => parseInt(bits, 2).toString(16)).join(":"))}/${prefix.length}`;
}

/** Whether a text is the first address of an IPv6 network, with the length of its prefix. */
export function isIpv6Cidr(text: string): boolean {
  const [, address] = /^([\da-f:]+)\/\d+$/i.exec(text) ?? [];
  const prefix = ipv6Prefix(text);
  return address !== undefined && prefix !== undefined && ipv6Prefix(address) === prefix.padEnd(BITS, "0");
}

function shortest(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}

function bitsOf(groups: string): string {
  return groups.replace(/\w+:?/g, (group) => parseInt(group, 16).toString(2).padStart(16, "0"));
}
