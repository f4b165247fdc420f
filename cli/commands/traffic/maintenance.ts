/** Maintenance by the names that services have now. It may have been set for another name, and have followed a route. */
import type { Declaration } from "../../../machines/protocol/declaration-format";
import { entrancesOf, extended, servicesOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";

/** The routes and published ports of a service that a rule closes. */
export function closedBy(rule: TrafficRule, { name, routes }: Declaration): string[] {
  if (rule.kind !== "maintenance") return [];
  return entrancesOf(routes).filter(
    (one) => servicesOf(rule).includes(name) || rule.entrances?.includes(one),
  );
}

/**
 * Takes services out of each maintenance that was set for another name. One that then closes nothing ends.
 *
 * @returns the rules that change
 */
export function withoutServices(
  names: readonly string[],
  current: readonly TrafficRule[],
  declared: readonly Declaration[],
): TrafficRule[] {
  const leaving = declared.filter(({ name }) => names.includes(name));
  const freed = leaving.flatMap(({ routes }) => entrancesOf(routes));
  return current
    .filter((rule) => !names.includes(rule.target) && leaving.some((one) => closedBy(rule, one).length > 0))
    .map(({ entrances, successors, ...rule }) => {
      const rest = extended(
        { ...rule, time: rule.time + 1 },
        {
          entrances: entrances?.filter((one) => !freed.includes(one)),
          successors: successors?.filter((one) => !names.includes(one)),
        },
      );
      return declared.some((one) => closedBy(rest, one).length > 0) ? rest : { ...rest, isEnded: true };
    });
}

/** A line for each service that has taken only some routes or ports from the maintenance of another. */
export function movedLines(rule: TrafficRule, declared: readonly Declaration[]): string[] {
  return declared
    .filter((one) => !servicesOf(rule).includes(one.name) && closedBy(rule, one).length > 0)
    .map((one) => `  it also covers ${closedBy(rule, one).join(", ")}, now of ${one.name}`);
}
