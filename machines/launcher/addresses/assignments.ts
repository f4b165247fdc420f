/** Decides which service has which address. */
import { createHash } from "node:crypto";
import { isName } from "../../runtime/model/ids";

export interface Assignment {
  readonly name: string;
  readonly address: string;
  /** When a leader chose it, in seconds since 1970. */
  readonly since: number;
}

/**
 * The address that a name gets at its first try, or after some collisions. **Never change this:** clients keep addresses.
 *
 * It ends in neither 0 nor 255, which some programs refuse.
 */
export function derivedAddress(name: string, collisions = 0): string {
  const hash = createHash("sha256").update(`${name} ${collisions}`).digest();
  return [240 + (hash.readUInt8(0) % 8), hash[1], hash[2], 1 + (hash.readUInt16BE(3) % 254)].join(".");
}

/** Gives new names addresses that no other has. */
export function withNames(known: readonly Assignment[], names: readonly string[], now: number): Assignment[] {
  const taken = new Set(known.map(({ address }) => address));
  const added = [...names].sort().map((name) => {
    let collisions = 0;
    while (taken.has(derivedAddress(name, collisions))) collisions++;
    const address = derivedAddress(name, collisions);
    taken.add(address);
    return { name, address, since: now };
  });
  return [...known, ...added];
}

/**
 * Joins the lists of several masters, in any order. They conflict only if a leader failed before the others had copied its choice. Agents
 * then have the later choice.
 */
export function merged(all: readonly Assignment[]): Assignment[] {
  const keyOf = ({ name, address }: Assignment): string => `${name} ${address}`;
  const taken = new Set<string>();
  return [...all]
    .sort((a, b) => b.since - a.since || (keyOf(a) < keyOf(b) ? -1 : 1))
    .filter(({ name, address }) => {
      if (taken.has(name) || taken.has(address)) return false;
      taken.add(name).add(address);
      return true;
    });
}

const IN_RANGE = /^24[0-7](\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}$/;

export function assignmentsText(all: readonly Assignment[]): string {
  // Mesos leaks a file descriptor each time it serves an empty file.
  return `${all.map(({ name, address, since }) => `${name} ${address} ${since}`).join("\n")}\n`;
}

/** Leaves out damaged lines: addresses become part of rules. */
export function parseAssignments(text = ""): Assignment[] {
  return text.split("\n").flatMap((line) => {
    const [name = "", address = "", since = ""] = line.split(" ");
    const isWhole = isName(name) && IN_RANGE.test(address) && /^\d+$/.test(since);
    return isWhole ? [{ name, address, since: Number(since) }] : [];
  });
}
