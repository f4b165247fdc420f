/** Keeps the policy of a role within the size that IAM takes. */
import { type TerraformResource, Token, Tokenization } from "cdktf";
import { MOST_CHARACTERS } from "../../private/iam-policy";
import { partsOf } from "../../private/placeholders";
import { addCheck } from "../../private/preserved-value";
import { isHcl } from "../../private/refuse-hcl";
import { terraformLiteral } from "../../private/terraform-literal";
import { shortestArn } from "./grants";
import { policyValue } from "./policy-document";
import type { TaskRoleStatement } from "./policy-statement";

/** The same rights in fewer statements: those that differ only in their resources become one, and then those that differ only in actions. */
export function merged(statements: readonly TaskRoleStatement[]): TaskRoleStatement[] {
  return mergedBy("actions", mergedBy("resources", statements));
}

function mergedBy(
  list: "actions" | "resources",
  statements: readonly TaskRoleStatement[],
): TaskRoleStatement[] {
  const isListed = (one: TaskRoleStatement) => one[list] !== undefined && !Token.isUnresolved(one[list]);
  const rest = (one: TaskRoleStatement) => jsonOf([{ ...one, [list]: undefined }], String);
  const groups = Map.groupBy(statements, (one, index) => (isListed(one) ? rest(one) : index));
  return [...groups.values()].map(([first, ...others]) =>
    others.length === 0
      ? first
      : { ...first, [list]: [...new Set([first, ...others].flatMap((one) => one?.[list] ?? []))] },
  ) as TaskRoleStatement[];
}

/**
 * Refuses a policy that is too large: at synth if it is so even with the shortest values for its tokens, and otherwise as soon as Terraform
 * knows them.
 */
export function limitSize(policy: TerraformResource, statements: readonly TaskRoleStatement[]): void {
  const problem = (got: string) =>
    `${policy.node.scope?.node.path}: the role's statements must have at most ${MOST_CHARACTERS} characters, which is IAM's limit, got ${got}; ` +
    "name many resources by one pattern in addToPolicy, or move rights into policies in 'managedPolicyArns'";
  policy.node.addValidation({
    validate: () => {
      const { length } = jsonOf(merged(statements), shortest).replace(/\s/g, "");
      return length > MOST_CHARACTERS ? [problem(`at least ${length}`)] : [];
    },
  });
  // cdktf cannot write conditions in HCL.
  if (isHcl(policy)) return;
  const size = 'length(replace(self.policy, "/[[:space:]]/", ""))';
  addCheck(policy, "postcondition", `${size} <= ${MOST_CHARACTERS}`, terraformLiteral(problem("more")));
}

/** A policy with a text for each token. `JSON.stringify` would give all tokens that are objects the same one. */
function jsonOf(statements: readonly TaskRoleStatement[], textOf: (text: string) => string): string {
  return JSON.stringify(
    policyValue(statements),
    function (this: Record<string, unknown>, key, value: unknown) {
      const given = this[key];
      if (typeof given === "string") return textOf(given);
      if (!Token.isUnresolved(given)) return value;
      return textOf(Token.asString(Tokenization.reverse(given)[0]));
    },
  );
}

function shortest(text: string): string {
  return partsOf(text)
    .map((part) => (typeof part === "string" ? part : shortestArn(Token.asString(part))))
    .join("");
}
