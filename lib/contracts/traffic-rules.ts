/** The blocks and the maintenance that the command `traffic` sets. `traffic --json` prints these keys. */
import { sha256 } from "./hash";
import { portKey, routeKey } from "./router";

/** Begins the names of the `HandOver` records that have rules. */
export const RULES_PREFIX = "traffic.";

/** Header that distinguishes a router's page for maintenance from an outage. */
export const MAINTENANCE_HEADER = "x-maintenance";

/** The page for maintenance of a route without one of its own. */
export const MAINTENANCE_PAGE = "<h1>Down for maintenance</h1>";

/** Seconds after which visitors should ask again during maintenance. */
export const MAINTENANCE_RETRY_SEC = 60;

/** The most rules in force at once, and the most networks that may pass one maintenance. */
export const [MOST_RULES, MOST_ALLOWED] = [1000, 100];

/**
 * A block stays on record for this long after its time, so that a master that was off cannot bring an earlier one back. A maintenance then
 * stays as an ended one, because the earlier one may have had no end.
 */
const RETAINED_SEC = 86_400;

/** Times are in seconds since 1970. */
export interface TrafficRule {
  readonly kind: "block" | "maintenance";
  /** The address or network of a block, or the service of a maintenance. */
  readonly target: string;
  /** Only present if a block is for the routes of one environment. */
  readonly environment?: string;
  /** The addresses and networks that pass a maintenance. */
  readonly allowed?: readonly string[];
  /**
   * The `entrancesOf` its services since a maintenance began, sorted. They stay closed if another service takes them. The masters add them
   * to each rule that lacks them.
   */
  readonly entrances?: readonly string[];
  /** The new services that have taken one of them, as after a rename, sorted. They are in maintenance as a whole. */
  readonly successors?: readonly string[];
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

/** Whether a rule is in force at a time. */
export function isInForce({ isEnded, until = Infinity }: TrafficRule, now: number): boolean {
  return !isEnded && now < until;
}

/** The latest rule for each key. The result does not depend on their order, so all masters arrive at the same. */
export function mergedRules(all: readonly TrafficRule[], now: number): TrafficRule[] {
  const sorted = [...all].sort(
    (one, other) => one.time - other.time || (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1),
  );
  const latest = new Map<string, TrafficRule>();
  for (const rule of sorted) {
    const before = latest.get(keyOf(rule));
    // Each master extends its own copy of a maintenance.
    latest.set(keyOf(rule), before?.time === rule.time ? extended(rule, before) : rule);
  }
  return [...latest.values()].flatMap((rule) => {
    if (now < (rule.until ?? Infinity) + RETAINED_SEC) return rule;
    return rule.kind === "maintenance" ? { ...rule, isEnded: true as const } : [];
  });
}

/** A maintenance that also covers these. */
export function extended(
  { entrances = [], successors = [], ...rule }: TrafficRule,
  more: Pick<TrafficRule, "entrances" | "successors">,
): TrafficRule {
  const union = (own: readonly string[], others: readonly string[] = []) =>
    own.length + others.length === 0 ? undefined : [...new Set([...own, ...others])].sort();
  return {
    ...rule,
    entrances: union(entrances, more.entrances),
    successors: union(successors, more.successors),
  };
}

/** The routes and published ports of a service. */
interface Served {
  readonly routes?: readonly {
    readonly host?: string;
    readonly path?: string;
    readonly redirectTo?: string;
  }[];
  readonly ports?: readonly { readonly protocol: string; readonly port: number }[];
}

/** The keys of the routes and published ports that lead to a service. A redirect does not. */
export function entrancesOf({ routes = [], ports = [] }: Served = {}): string[] {
  return [
    ...routes.filter(({ redirectTo }) => redirectTo === undefined).map(routeKey),
    ...ports.map(portKey),
  ];
}

/** The services that a maintenance covers as a whole. */
export function servicesOf({ target, successors = [] }: TrafficRule): string[] {
  return [target, ...successors];
}

/** The parts of a router's decision that a rule adds for the clients that it refuses. */
export function marksFrom(rule: TrafficRule): string[] {
  if (rule.kind === "block") return [blockMark(rule.environment)];
  return [...servicesOf(rule).map(serviceMark), ...(rule.entrances ?? []).map(entranceMark)];
}

/**
 * The parts of a decision that concern a route or a published port. The name of its environment is the first word of its service, or the
 * first two.
 *
 * @param entrance its `routeKey` or `portKey`; blocks do not depend on it
 */
export function marksOf(service: string, entrance = ""): Record<"blocks" | "maintenance", string[]> {
  const environments = new Set([1, 2].map((words) => service.split("-", words).join("-")));
  return {
    blocks: [undefined, ...environments].map(blockMark),
    maintenance: [serviceMark(service), entranceMark(entrance)],
  };
}

function blockMark(environment?: string): string {
  return environment === undefined ? "/block/" : `/block:${environment}/`;
}

function serviceMark(service: string): string {
  return `/maintenance:${service}/`;
}

/** A hash, because a path has slashes, and each network's decision repeats it. */
function entranceMark(entrance: string): string {
  return `/at:${sha256(entrance).slice(0, 12)}/`;
}
