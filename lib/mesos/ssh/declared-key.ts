import { type IResolveContext, Lazy, TerraformStack, TerraformVariable, Token } from "cdktf";
import type { Construct } from "constructs";
import type { StoredAccess } from "../../contracts/step-access";

/**
 * The input by which a destroy-time step finds the private key on this computer. The state has the path of the
 * last deploy, which may have run on another one.
 *
 * Such a provisioner cannot refer to a variable. So it gets the variable's default, and the name of the environment variable that sets it.
 */
export function declaredKey(scope: Construct, file: string): Pick<StoredAccess, "keyFile" | "keyVariable"> {
  if (!Token.isUnresolved(file)) return { keyFile: file };
  let variable: TerraformVariable | undefined;
  const ofVariable = (read: (variable: TerraformVariable) => string) =>
    Lazy.stringValue({
      produce: (context) => {
        variable ??= variableOf(scope, file, context);
        return variable === undefined ? "" : read(variable);
      },
    });
  return {
    keyVariable: ofVariable(({ friendlyUniqueId }) => `TF_VAR_${friendlyUniqueId}`),
    keyFile: ofVariable(({ default: path }) => (typeof path === "string" && !/[$%]/.test(path) ? path : "")),
  };
}

/** The variable that a token stands for; undefined for any other expression. */
function variableOf(
  scope: Construct,
  token: string,
  context: IResolveContext,
): TerraformVariable | undefined {
  const expression: unknown = context.resolve(token);
  return TerraformStack.of(scope)
    .node.findAll()
    .filter((node) => node instanceof TerraformVariable)
    .find(({ friendlyUniqueId }) => expression === `\${var.${friendlyUniqueId}}`);
}
