import type { Template } from "../../../../client/stacks/template";

/** A template in which one rule is another, or gone. */
export interface Mutation {
  readonly name: string;
  readonly template: Template;
}

type Rule = Record<string, unknown>;

const RULE_TYPES = ["aws_vpc_security_group_ingress_rule", "aws_vpc_security_group_egress_rule"];

/** What is done to each rule; `undefined` takes it away, the rule itself where nothing can be changed. */
const CHANGES: Readonly<Record<string, (rule: Rule) => Rule | undefined>> = {
  "is dropped": () => undefined,
  "is for everybody": (rule) =>
    rule.for_each === '${toset(["0.0.0.0/0"])}'
      ? rule
      : { ...without(rule, "referenced_security_group_id", "for_each"), cidr_ipv4: "0.0.0.0/0" },
  "is for every port": (rule) =>
    rule.from_port === undefined ? rule : { ...rule, from_port: 0, to_port: 65_535 },
  "is for every protocol": (rule) => ({ ...without(rule, "from_port", "to_port"), ip_protocol: "-1" }),
};

/** Every rule of a template dropped, and widened in each way that changes it. */
export function mutationsOf(template: Template): Mutation[] {
  return RULE_TYPES.flatMap((type) =>
    rulesOf(template, type).flatMap(([id, rule]) =>
      Object.entries(CHANGES)
        .map(([name, change]) => ({ name: `${type}.${id} ${name}`, changed: change(rule) }))
        .filter(({ changed }) => JSON.stringify(changed) !== JSON.stringify(rule))
        .map(({ name, changed }) => ({ name, template: withRule(template, type, id, changed) })),
    ),
  );
}

/** How many rules a template has. */
export function countRules(template: Template): number {
  return RULE_TYPES.flatMap((type) => rulesOf(template, type)).length;
}

/** The rules of a type by their ids, except those for no network, of which Terraform creates nothing. */
function rulesOf({ resource }: Template, type: string) {
  return Object.entries(resource?.[type] ?? {}).filter(([, rule]) => rule.for_each !== "${toset([])}");
}

function withRule(template: Template, type: string, id: string, changed: Rule | undefined): Template {
  const others = without(template.resource?.[type] ?? {}, id);
  const rules = (changed === undefined ? others : { ...others, [id]: changed }) as Record<string, Rule>;
  return { ...template, resource: { ...template.resource, [type]: rules } };
}

function without(from: Rule, ...names: string[]): Rule {
  return Object.fromEntries(Object.entries(from).filter(([name]) => !names.includes(name)));
}
