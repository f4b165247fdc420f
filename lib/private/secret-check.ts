import { TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { referencesIn } from "./references";
import { withoutLazy } from "./terraform-literal";

/**
 * Checks a secret. The error leaves out its value, because many people may read the output.
 *
 * @throws ValidationError if it is a literal, or comes from another stack, which would pass it on as an output in its state
 */
export function validateSecret(scope: Construct, property: string, secret: string | undefined): void {
  if (secret === undefined) return;
  const problems = (value: unknown) => problemsOf(scope, value).map((rule) => `'${property}' ${rule}`);
  const [problem] = problems(secret);
  if (problem !== undefined) throw new ValidationError(scope, problem);
  // The result of a `Lazy` is known only at synth.
  scope.node.addValidation({ validate: () => problems(withoutLazy(scope, secret)) });
}

function problemsOf(scope: Construct, secret: unknown): string[] {
  if (!Token.isUnresolved(secret))
    return [
      "must be a Terraform value, got a literal string, which would end up in the configuration; use a variable",
    ];
  const own = TerraformStack.of(scope);
  const other = referencesIn(secret).find(({ originStack }) => originStack !== own)?.originStack;
  if (other === undefined) return [];
  return [
    `must come from the stack ${JSON.stringify(own.node.path)}, got a value of ${JSON.stringify(other.node.path)}, ` +
      "whose state would hold it in clear text; declare its variable in this stack too",
  ];
}
