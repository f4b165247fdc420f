import { Fn, type IResolveContext, Lazy, TerraformLocal, TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { EXACT_SECRETS } from "../contracts/terraform-names";
import { elementsByAddress, elementsIn } from "./references";
import { localOf } from "./shared-children";

/** An expression with one of these may have another value in each run of Terraform, also between a plan and its apply. */
const VOLATILE = /(?<![\w.-])(?:ephemeral\.|(?:bcrypt|uuid|timestamp|plantimestamp)\()/;

/** With this many blanks after the secrets, a guess takes about as long as one of `shortHash`. */
const PADDING = 4_000_000;

/**
 * A Terraform value for a trigger: five hexadecimal digits that change with these secrets, in all but one of a million cases. They are too
 * few to single out a good password, and slow to compute. It is undefined without secrets.
 *
 * Terraform treats all that is computed from an ephemeral value as ephemeral, apart from the result of `can`. So that function picks each
 * digit. If a later Terraform marks its result too, the value is always `none`, and plans still work.
 *
 * @param id of the local value in `scope`. A second call with the same one replaces its secrets
 * @param secrets Terraform values or texts, by name
 * @param encode gives a Terraform value in base64, as the machines get it
 */
export function secretsHash(
  scope: Construct,
  id: string,
  salt: string,
  secrets: Readonly<Record<string, string>>,
  encode = (value: string): string => Fn.base64encode(value),
): string | undefined {
  const entries = Object.entries(secrets).sort(([one], [other]) => (one < other ? -1 : 1));
  if (entries.length === 0) return undefined;
  const values = entries.map(
    ([name, value]) => [name, Token.isUnresolved(value) ? encode(value) : base64(value)] as const,
  );
  const expression = Lazy.stringValue({
    produce: (context) => {
      const parts = values.flatMap(([name, value]) => [base64(name), ...stableParts(context, value)]);
      const hash = `sha512(format("%s%${PADDING}s", "${[base64(salt), ...parts].join(" ")}", ""))`;
      const digit =
        '[for digit in split("", "0123456789abcdef") : digit if can(regex(digit, substr(hash, at, 1)))]';
      const digits = `[for hash in [${hash}] : [for at in range(5) : ${digit}]]`;
      return `\${coalesce(ephemeralasnull(join("", flatten(${digits}))), "none")}`;
    },
  });
  return localOf(scope, id, expression).asString;
}

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}

/** A template, if it is the same in each run; otherwise the variables that it is computed from. */
function stableParts(context: IResolveContext, value: string): string[] {
  const template = context.resolve(value) as string;
  const whole = withLocals(context, template);
  if (!VOLATILE.test(whole)) return [template];
  const variables = new Set(whole.match(/(?<![\w.-])var\.[\w-]+/g));
  variables.delete(`var.${EXACT_SECRETS}`);
  return [...variables].map((variable) => `\${base64encode(jsonencode(${variable}))}`);
}

/** A template, followed by the expressions of the local values that it uses. */
function withLocals(context: IResolveContext, template: string): string {
  if (!template.includes("local.")) return template;
  const byAddress = elementsByAddress(TerraformStack.of(context.scope));
  const texts = new Set([template]);
  // The loop also visits what it adds.
  for (const text of texts)
    for (const one of elementsIn(text, byAddress))
      if (one instanceof TerraformLocal) texts.add(JSON.stringify(context.resolve(one.toTerraform())));
  return [...texts].join(" ");
}
