/** Finds security groups, route tables and roles that list their rules themselves. Terraform deletes all others there, also ours. */
import { TerraformResource } from "cdktf";
import type { IConstruct } from "constructs";
import { argumentsOf, type DeclaredBlock } from "./declared-blocks";
import { elementOf, referencesIn } from "./references";

/** A type of rule, and the argument of its owner that competes with it. */
interface Kind {
  /** The rule's argument that names the owner. */
  readonly owner: string;
  readonly inline: string;
  /** That argument in a program. */
  readonly property: string;
  /** The class for a rule of its own. */
  readonly instead: string;
  /** Another fix. */
  readonly other?: string;
}

const KINDS: Readonly<Record<string, Kind>> = {
  aws_vpc_security_group_ingress_rule: {
    owner: "security_group_id",
    inline: "ingress",
    property: "ingress",
    instead: "VpcSecurityGroupIngressRule",
  },
  aws_vpc_security_group_egress_rule: {
    owner: "security_group_id",
    inline: "egress",
    property: "egress",
    instead: "VpcSecurityGroupEgressRule",
    other: ". For the group of a joined listener, you can set 'addOutboundRule' to false instead",
  },
  aws_route: { owner: "route_table_id", inline: "route", property: "route", instead: "Route" },
  aws_iam_role_policy: {
    owner: "role",
    inline: "inline_policy",
    property: "inlinePolicy",
    instead: "IamRolePolicy",
  },
  aws_iam_role_policy_attachment: {
    owner: "role",
    inline: "managed_policy_arns",
    property: "managedPolicyArns",
    instead: "IamRolePolicyAttachment",
  },
};

const OWNERS = /^aws_(?:(?:default_)?(?:security_group|route_table)|iam_role)$/;

/** Error messages for the resources of a construct that Terraform would delete again. Call it once the program is complete. */
export function inlineRuleProblems(scope: IConstruct, resources: readonly DeclaredBlock[]): string[] {
  const rules = resources.filter(({ terraformResourceType: type }) => type in KINDS);
  if (rules.length === 0) return [];
  const owners = scope.node.root.node
    .findAll()
    .filter((one) => TerraformResource.isTerraformResource(one))
    .filter(({ terraformResourceType: type }) => OWNERS.test(type));
  return Object.entries(KINDS).flatMap(([type, kind]) => {
    const own = rules.filter(({ terraformResourceType }) => terraformResourceType === type);
    const listing = own.length === 0 ? [] : owners.filter((one) => listsRules(one, kind.inline));
    if (listing.length === 0) return [];
    const used = new Set(own.flatMap((rule) => referencesIn(argumentsOf(rule)[kind.owner]).map(elementOf)));
    return listing
      .filter((one) => used.has(one))
      .map(
        ({ node }) =>
          `${node.path}: '${kind.property}' must be left out, because Terraform would delete what ${scope.node.path} adds to it; ` +
          `declare each entry as a resource ${kind.instead}, and import those that are deployed${kind.other ?? ""}`,
      );
  });
}

/** An empty list counts too, except for `inline_policy`, which is a block. */
function listsRules(owner: TerraformResource, name: string): boolean {
  const {
    [name]: given,
    dynamic,
    lifecycle,
  } = argumentsOf(owner) as Record<string, Record<string, unknown> | undefined>;
  const ignored = [lifecycle?.ignore_changes].flat();
  if (ignored.includes(name) || ignored.includes("all")) return false;
  const list = given ?? dynamic?.[name];
  return list !== undefined && !(name === "inline_policy" && Array.isArray(list) && list.length === 0);
}
