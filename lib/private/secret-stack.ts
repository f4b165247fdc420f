import { Annotations, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { referencesIn } from "./references";

/**
 * Warns if a secret comes from another stack: cdktf passes it on as an output of that stack, which writes it into that
 * stack's state.
 */
export function warnOfForeignSecret(scope: Construct, property: string, secret: string): void {
  const own = TerraformStack.of(scope);
  const other = referencesIn(secret).find(({ originStack }) => originStack !== own)?.originStack;
  if (other === undefined) return;
  Annotations.of(scope).addWarning(
    `'${property}' comes from the stack ${JSON.stringify(other.node.path)}, whose state holds it in clear text as an output; ` +
      `declare its variable in the stack ${JSON.stringify(own.node.path)} too`,
  );
}
