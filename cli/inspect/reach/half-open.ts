import { groupNames } from "./parties";
import { type Rule, rulesOf } from "./rules";
import type { Template } from "../../../client/stacks/template";
import { coversTraffic, trafficText } from "./traffic";

/**
 * Finds rules between two security groups of a stack that allow more than the other group does. The difference has no effect
 * today, but opens something as soon as the other group is widened.
 *
 * @returns a sentence for each rule
 */
export function halfOpenRules(template: Template): string[] {
  const rules = rulesOf(template);
  const names = groupNames(template);
  const isOurs = ({ peer }: Rule) => peer.group !== undefined && names.has(peer.group);
  return rules
    .filter((rule) => isOurs(rule) && !rules.some((other) => isOtherEnd(other, rule)))
    .map((rule) => {
      const [group, peer] = [rule.group, rule.peer.group as string].map((id) => names.get(id) ?? id);
      const traffic = trafficText(rule.traffic);
      const [allowed, missing] =
        rule.direction === "in" ? [`receive ${traffic} from`, "send"] : [`send ${traffic} to`, "receive"];
      return `${rule.address} allows ${group} to ${allowed} ${peer}, but ${peer} may not ${missing} all of it`;
    });
}

function isOtherEnd(other: Rule, { direction, group, peer, traffic }: Rule): boolean {
  return (
    other.direction !== direction &&
    other.group === peer.group &&
    other.peer.group === group &&
    coversTraffic(other.traffic, traffic)
  );
}
