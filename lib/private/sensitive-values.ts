/** Finds the secrets in a Terraform value. It resolves no expression, because that could create outputs for other stacks. */
import { TerraformLocal, TerraformStack, TerraformVariable, Token, Tokenization } from "cdktf";
import { Construct } from "constructs";
import { withoutLazy } from "./terraform-literal";

/** The members by which cdktf's tokens differ. It exports none of their classes. */
interface TokenMembers {
  /** Of a function call. */
  readonly name?: unknown;
  readonly args?: unknown;
  /** Of a reference. */
  readonly identifier?: unknown;
  readonly originStack?: TerraformStack;
  /** Of a `Lazy`. */
  readonly producer?: unknown;
}

const NAMED = /(?<![\w.-])(?:var|local)\.[\w-]+/g;

/**
 * Names the first part of a value that the program has marked as sensitive, also within functions, local values and a `Lazy`.
 * `Fn.nonsensitive` lifts the mark. Attributes of resources do not count, because the state has them anyway. Call it at synth.
 *
 * @returns a text like `the sensitive variable "password"`; undefined if there is none
 */
export function sensitivePart(stack: TerraformStack, value: unknown): string | undefined {
  return partsIn(stack, value, new Set())[0];
}

function partsIn(stack: TerraformStack, value: unknown, seen: Set<unknown>): string[] {
  if (seen.has(value) || Construct.isConstruct(value)) return [];
  seen.add(value);
  const inner = (values: readonly unknown[]) => values.flatMap((one) => partsIn(stack, one, seen));
  if (Tokenization.isResolvable(value)) {
    const { name, args, identifier, originStack = stack, producer } = value as TokenMembers;
    if (args !== undefined && name === "nonsensitive") return [];
    if (args !== undefined && name === "sensitive") return ["a value of Fn.sensitive"];
    if (typeof identifier === "string") return partsNamedIn(originStack, identifier, seen);
    return inner(producer === undefined ? Object.values(value) : [withoutLazy(stack, value)]);
  }
  const tokens = Token.isUnresolved(value) ? Tokenization.reverse(value) : [];
  if (typeof value === "object" && value !== null)
    return inner([...tokens, ...Object.keys(value), ...Object.values(value)]);
  // Terraform's own syntax is live in a local value, and in the argument of a function.
  const [template = ""] = (typeof value === "string" && /(?<!\$)\$\{(?!TfToken).*/s.exec(value)) || [];
  return [...inner(tokens), ...partsNamedIn(stack, template, seen)];
}

/** The same for the variables and local values in an expression. */
function partsNamedIn(stack: TerraformStack, expression: string, seen: Set<unknown>): string[] {
  const addresses: string[] = expression.match(NAMED) ?? [];
  if (addresses.length === 0) return [];
  return stack.node.findAll().flatMap((one) => {
    if (one instanceof TerraformLocal && addresses.includes(`local.${one.friendlyUniqueId}`))
      return partsIn(stack, (one as unknown as { _expression: unknown })._expression, seen);
    if (!(one instanceof TerraformVariable && addresses.includes(`var.${one.friendlyUniqueId}`))) return [];
    const { variable } = one.toTerraform() as { variable: Record<string, { sensitive?: boolean }> };
    return variable[one.friendlyUniqueId]?.sensitive ? `the sensitive variable "${one.node.id}"` : [];
  });
}
