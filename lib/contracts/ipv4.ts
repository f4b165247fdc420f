/** A range of IPv4 addresses. */
export interface Cidr {
  /** Its first address, as a number. */
  readonly first: number;
  /** Number of its addresses. */
  readonly size: number;
  /** Length of the network part, in bits. */
  readonly prefix: number;
}

/** Parses an address in dotted notation into a number; undefined for anything else. */
export function parseAddress(text: string): number | undefined {
  const parts = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/.exec(text)?.slice(1).map(Number);
  if (parts === undefined || parts.some((part) => part > 255)) return undefined;
  return parts.reduce((sum, part) => sum * 256 + part, 0);
}

/** An address in dotted notation. */
export function formatAddress(address: number): string {
  return [24, 16, 8, 0].map((bits) => Math.floor(address / 2 ** bits) % 256).join(".");
}

/** Parses a range in the form `address/bits`, with any address of the range. Undefined for anything else. */
export function parseCidr(text: string): Cidr | undefined {
  const [address, bits] = text.split("/");
  const number = parseAddress(address ?? "");
  if (number === undefined || bits === undefined || !/^\d{1,2}$/.test(bits) || Number(bits) > 32)
    return undefined;
  return cidrOf(number, Number(bits));
}

/** The same, but undefined unless the text is the canonical form of the range, such as `10.0.0.0/16`. */
export function parseNetwork(text: string): Cidr | undefined {
  const cidr = parseCidr(text);
  return cidr && formatCidr(cidr) === text ? cidr : undefined;
}

/** The range with a prefix of that length around an address. */
export function cidrOf(address: number, prefix: number): Cidr {
  const size = 2 ** (32 - prefix);
  return { first: address - (address % size), size, prefix };
}

/** The `index`-th range with a prefix of that length in another, counted from 0. */
export function subnetAt({ first }: Cidr, prefix: number, index: number): Cidr {
  return cidrOf(first + index * 2 ** (32 - prefix), prefix);
}

/** The address `offset` places after the first of a range: offset 4 of `10.0.0.0/28` is `10.0.0.4`. */
export function addressAt({ first }: Cidr, offset: number): string {
  return formatAddress(first + offset);
}

/** A range in the form `address/bits`. */
export function formatCidr({ first, prefix }: Cidr): string {
  return `${formatAddress(first)}/${prefix}`;
}

/** Whether one range contains all of another. */
export function cidrContains(outer: Cidr, inner: Cidr): boolean {
  return inner.first >= outer.first && inner.first + inner.size <= outer.first + outer.size;
}

/** Whether two ranges share an address. */
export function cidrsOverlap(one: Cidr, other: Cidr): boolean {
  return one.first < other.first + other.size && other.first < one.first + one.size;
}
