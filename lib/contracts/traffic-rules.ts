/** The blocks and the maintenance that the command `traffic` sets. `traffic --json` prints these keys. */

/** Begins the names of the `HandOver` records that have rules. */
export const RULES_PREFIX = "traffic.";

/** Header that distinguishes a router's page for maintenance from an outage. */
export const MAINTENANCE_HEADER = "x-maintenance";

/** The page for maintenance of a route without one of its own. */
export const MAINTENANCE_PAGE = "<h1>Down for maintenance</h1>";

/** Seconds after which visitors should ask again during maintenance. */
export const MAINTENANCE_RETRY_SEC = 60;

/** The most rules that hold at once, and the most networks that may pass one maintenance. */
export const [MOST_RULES, MOST_ALLOWED] = [1000, 100];

/** A rule stays on record for this long after its time, so that a master that was off cannot bring an earlier one back. */
const KEPT_SEC = 86_400;

/** Times are in seconds since 1970. */
export interface TrafficRule {
  readonly kind: "block" | "maintenance";
  /** The address or network of a block, or the service of a maintenance. */
  readonly target: string;
  /** Only present if a block is for the routes of one environment. */
  readonly environment?: string;
  /** The addresses and networks that pass a maintenance. */
  readonly allowed?: readonly string[];
  /** When it was set or ended. It is later than that of the rule that it replaces, whatever the clocks say. */
  readonly time: number;
  readonly until?: number;
  readonly isEnded?: true;
  readonly person?: string;
}

/** Of several rules with the same key, the latest counts. */
export function keyOf({ kind, target, environment = "" }: Omit<TrafficRule, "time">): string {
  return `${kind}:${environment}:${target}`;
}

/** Whether a rule holds at a time. */
export function holds({ isEnded, until = Infinity }: TrafficRule, now: number): boolean {
  return !isEnded && now < until;
}

/** The latest rule for each key. The result does not depend on their order, so all masters arrive at the same. */
export function mergedRules(all: readonly TrafficRule[], now: number): TrafficRule[] {
  const sorted = [...all].sort(
    (one, other) => one.time - other.time || (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1),
  );
  return [...new Map(sorted.map((rule) => [keyOf(rule), rule])).values()].filter(
    ({ until = Infinity }) => now < until + KEPT_SEC,
  );
}

/** The parts of a router's verdict on a client that concern a service. The name of its environment is its first word, or its first two. */
export function marksOf(service: string): { readonly blocks: string[]; readonly maintenance: string } {
  const environments = new Set([1, 2].map((words) => service.split("-", words).join("-")));
  return { blocks: [undefined, ...environments].map(blockMark), maintenance: `/maintenance:${service}/` };
}

/** The part of a verdict that blocks a client, everywhere or in one environment. */
export function blockMark(environment?: string): string {
  return environment === undefined ? "/block/" : `/block:${environment}/`;
}
