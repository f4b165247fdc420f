import { Fn, TerraformStack, TerraformVariable, Token } from "cdktf";
import type { Construct } from "constructs";
import { groupOf } from "../../contracts/environment-format";
import { environmentAround } from "../../private/environments";
import { EXACT_SECRETS } from "../../contracts/terraform-names";
import { validateKind } from "../../private/property-kinds";
import { stackVariable } from "../../private/shared-children";
import { terraformLiteral } from "../../private/terraform-literal";
import { invalid } from "../../private/value-checks";

/**
 * Names that Terraform refuses for a variable.
 *
 * @see https://developer.hashicorp.com/terraform/language/values/variables
 */
const RESERVED = /^(?:count|depends_on|for_each|lifecycle|locals|providers?|source|version)$/;

/** A variable whose value is in neither the state nor a saved plan. */
class SecretVariable extends TerraformVariable {
  constructor(stack: TerraformStack, name: string) {
    super(stack, name, { type: "string", sensitive: true });
    this.addOverride("ephemeral", true);
    this.overrideLogicalId(name);
  }
}

/**
 * The secret variable of this name in the stack of a construct. The first call declares it.
 *
 * @throws ValidationError if Terraform would refuse the name, or another construct of the stack has it as its id
 */
export function secretVariable(scope: Construct, name: string): TerraformVariable {
  validateKind(scope, "name", name, { kind: "text", isRequired: true });
  const refuse = (rule: string, fix: string) => invalid(scope, "name", rule, name, fix);
  if (!/^[A-Za-z][\w-]*$/.test(name)) {
    throw refuse(
      "begin with a letter and have only letters, digits, underscores and hyphens",
      'give the name of a variable, like "database_password"',
    );
  }
  if (RESERVED.test(name)) throw refuse("not be a word that Terraform reserves", "choose another one");
  const stack = TerraformStack.of(scope);
  // cdktf gives production's file of variables to every stack.
  const environment = environmentAround(scope);
  const own = environment === undefined ? name : `${groupOf(environment)}_${name}`;
  const declared = stack.node.tryFindChild(own) ?? new SecretVariable(stack, own);
  if (declared instanceof SecretVariable) return declared;
  throw refuse(
    "not be the id of another construct in the stack",
    "choose another one, or use TaskSecret.fromTerraform for a variable that you declare yourself",
  );
}

/** The bytes of a secret as the user has given them, in base64. Its expression is that of `exactSecret`. */
export function exactBase64(scope: Construct, value: string): string {
  const originals = stackVariable(scope, EXACT_SECRETS, {
    type: "map(string)",
    default: {},
    sensitive: true,
    description: "Set by cdktf-mesos: the originals of secrets whose Unicode Terraform normalizes",
  });
  const text = terraformLiteral(value);
  return Token.asString(Fn.lookup(originals.value, Fn.sha256(text), Fn.base64encode(text)));
}
