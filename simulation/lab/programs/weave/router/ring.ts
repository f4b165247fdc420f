import { type Cidr, formatAddress, parseNetwork } from "../../../../../lib/contracts/ipv4";

/** A span of addresses, and the peer that allocates them. Only that peer changes the span. */
export interface Span {
  /** Its first address. */
  readonly start: number;
  readonly size: number;
  readonly peer: string;
  /** The higher version wins. */
  readonly version: number;
}

/** The spans of all peers, in the order of their addresses. Empty until a quorum of peers has agreed on them. */
export type Ring = readonly Span[];

/**
 * Reads `10.32.0.0/12`.
 *
 * @throws Error when the text is not a valid range
 */
export function parseRange(text: string): Cidr {
  const range = parseNetwork(text);
  if (range === undefined || range.prefix > 30) throw new Error(`invalid CIDR address: ${text}`);
  return range;
}

/** Creates the first ring: the range in equal parts. */
export function divide({ first: start, size }: Cidr, peers: readonly string[]): Ring {
  const part = Math.floor(size / peers.length);
  return [...peers].sort().map((peer, index) => ({
    start: start + index * part,
    size: index === peers.length - 1 ? size - index * part : part,
    peer,
    version: 1,
  }));
}

/** Merges two views of a ring: the newest version of each span wins. */
export function mergeRings(a: Ring, b: Ring): Ring {
  const newest = new Map<number, Span>();
  for (const span of [...a, ...b]) {
    const known = newest.get(span.start);
    if (known === undefined || isNewer(span, known)) newest.set(span.start, span);
  }
  return [...newest.values()].sort((x, y) => x.start - y.start);
}

/** The first free address of a peer. The first and the last address of the range are never allocated. */
export function freeAddress(
  ring: Ring,
  peer: string,
  taken: readonly number[],
  range: Cidr,
): number | undefined {
  const used = new Set([...taken, range.first, range.first + range.size - 1]);
  for (const { start, size } of spansOf(ring, peer)) {
    for (let address = start; address < start + size; address++) if (!used.has(address)) return address;
  }
  return undefined;
}

/** Transfers addresses from one peer to another: half of the free ones at the end of its largest span. */
export function donate(ring: Ring, from: string, to: string, taken: readonly number[]): Ring {
  const [largest] = [...spansOf(ring, from)].sort((a, b) => b.size - a.size);
  if (largest === undefined) return ring;
  const end = largest.start + largest.size;
  const inside = taken.filter((address) => address >= largest.start && address < end);
  const firstFree = Math.max(largest.start, ...inside.map((address) => address + 1));
  const given = Math.floor((end - firstFree) / 2);
  if (given === 0) return ring;
  const retained: Span = { ...largest, size: largest.size - given, version: largest.version + 1 };
  const donated: Span = { start: end - given, size: given, peer: to, version: 1 };
  return mergeRings(ring, [retained, donated]);
}

/** Transfers all addresses of a peer that is gone for good to another one. */
export function takeOver(ring: Ring, gone: string, by: string): Ring {
  return ring.map((span) => (span.peer === gone ? { ...span, peer: by, version: span.version + 1 } : span));
}

/** The peer with the most addresses among the given ones. */
export function richest(ring: Ring, peers: readonly string[]): string | undefined {
  const wealth = (peer: string) => spansOf(ring, peer).reduce((sum, { size }) => sum + size, 0);
  return [...peers].filter((peer) => wealth(peer) > 1).sort((a, b) => wealth(b) - wealth(a))[0];
}

/** The spans of a peer. */
function spansOf(ring: Ring, peer: string): Ring {
  return ring.filter((span) => span.peer === peer);
}

/** Name of a span in a report. */
export function tokenOf({ start }: Span): string {
  return formatAddress(start);
}

function isNewer(a: Span, b: Span): boolean {
  return a.version > b.version || (a.version === b.version && a.peer < b.peer);
}
