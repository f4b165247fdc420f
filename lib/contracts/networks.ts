/** The addresses of visitors, which may be IPv6. */
import { formatAddress, parseAddress } from "./ipv4";

/**
 * The family of an address or a network, `4` or `6`, and then the bits of its prefix. So a network contains all whose bits begin with its
 * own. Undefined for any other text.
 */
export function bitsOf(text: string): string | undefined {
  const [, address = "", length] = /^([\da-f:.]+)(?:\/(\d{1,3}))?$/i.exec(text) ?? [];
  const ipv4 = /\b0\d/.test(address) ? undefined : parseAddress(address);
  const bits = ipv4 === undefined ? ipv6Bits(address) : ipv4.toString(2).padStart(32, "0");
  if (bits === undefined || Number(length) > bits.length) return undefined;
  return (ipv4 === undefined ? "6" : "4") + bits.slice(0, Number(length ?? bits.length));
}

function ipv6Bits(address: string): string | undefined {
  const [head = [], tail, more] = address.split("::").map((half) => (half === "" ? [] : half.split(":")));
  const zeros = tail === undefined ? [] : Array<string>(Math.max(1, 8 - head.length - tail.length)).fill("0");
  const groups = [...head, ...zeros, ...(tail ?? [])];
  if (more !== undefined || groups.length !== 8 || !groups.every((one) => /^[\da-f]{1,4}$/i.test(one)))
    return undefined;
  return groups.map((one) => parseInt(one, 16).toString(2).padStart(16, "0")).join("");
}

/** The reverse of `bitsOf`. Each network has only one such text, and a single address has no length. */
export function networkText(bits: string): string {
  const [size, prefix] = [bits[0] === "4" ? 32 : 128, bits.slice(1)];
  const all = prefix.padEnd(size, "0");
  const groups = (all.match(/.{16}/g) ?? []).map((one) => parseInt(one, 2).toString(16));
  const address =
    size === 32 ? formatAddress(parseInt(all, 2)) : groups.join(":").replace(/(?:^|:)0(?::0)+(?::|$)/, "::");
  return prefix.length === size ? address : `${address}/${prefix.length}`;
}

/** Whether a network contains an address or another network. */
export function contains(network: string, other: string): boolean {
  const outer = bitsOf(network);
  return outer !== undefined && bitsOf(other)?.startsWith(outer) === true;
}

/** Gives a test of whether one of these networks contains an address or another network. */
export function containedIn(networks: readonly string[]): (other: string) => boolean {
  const prefixes = new Set(networks.flatMap((one) => bitsOf(one) ?? []));
  const lengths = [...new Set([...prefixes].map(({ length }) => length))];
  return (other) => {
    const bits = bitsOf(other);
    return bits !== undefined && lengths.some((length) => prefixes.has(bits.slice(0, length)));
  };
}

/** The networks that both lists cover. */
export function commonNetworks(networks: readonly string[], within: readonly string[]): string[] {
  const kept = networks.filter(containedIn(within));
  const [isInside, isKept] = [containedIn(networks), containedIn(kept)];
  return [...new Set([...kept, ...within.filter((one) => isInside(one) && !isKept(one))])];
}
