import { type Host, hostsOf } from "./hosts";
import { mayContain } from "./ranges";
import type { Rule } from "./rules";
import { resourcesOf, type Template } from "../../../client/stacks/template";

/** Hosts with the same security groups. A group that no host in the template uses is a party too, of unknown hosts. */
export interface Party {
  readonly name: string;
  readonly groups: readonly string[];
  readonly hosts: readonly Host[];
  /** Whether its groups are in the template, so that all their rules are known. */
  readonly isOurs: boolean;
}

/** All parties of a template. */
export function partiesOf(template: Template, rules: readonly Rule[]): Party[] {
  const hosts = hostsOf(template);
  const names = groupNames(template);
  const sets = new Map(hosts.map(({ groups }) => [groups.join(" "), groups]));
  const used = new Set(hosts.flatMap(({ groups }) => groups));
  const named = rules.flatMap(({ group, peer }) => [group, peer.group ?? []].flat());
  for (const group of named) if (!used.has(group)) sets.set(group, [group]);
  return [...sets].map(([key, groups]) => ({
    name: groups.map((group) => names.get(group) ?? group).join("+"),
    groups,
    hosts: hosts.filter((host) => host.groups.join(" ") === key),
    isOurs: groups.every((group) => names.has(group)),
  }));
}

/** Whether a rule allows traffic with a party. */
export function speaksOf({ peer }: Rule, { groups, hosts }: Party): boolean {
  const { group, network } = peer;
  if (group !== undefined) return groups.includes(group);
  return network !== undefined && hosts.some(({ ranges }) => mayContain(network, ranges));
}

/** Names of the security groups in a template, by their address: the tag `Name`, or the logical id if there is none. */
export function groupNames(template: Template): Map<string, string> {
  const groups = resourcesOf(template, "aws_security_group", "aws_default_security_group");
  return new Map(
    groups.map(({ address, id, args }) => [
      address,
      (args.tags as { Name?: string } | undefined)?.Name ?? id,
    ]),
  );
}
