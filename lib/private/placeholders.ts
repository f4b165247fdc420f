/** The placeholders that stand for cdktf's tokens in a program, and the checks that none of them reaches a machine. */
import { type IResolvable, TerraformStack, Token, Tokenization } from "cdktf";
import type { IConstruct } from "constructs";
import { attempt } from "../contracts/attempt";
import { PropertyError, ValidationError } from "../errors";

/** The token of a text, or that of a number which JavaScript has converted to text. */
const IN_TEXT = /(\$\{TfToken\[[\w:.-]+\]\}|-8\.10956\d*e\+298)/;

/** Placeholders that cdktf cannot replace, each with the probable mistake and its fix. */
const BROKEN: readonly (readonly [pattern: RegExp, got: string, fix: string])[] = [
  [
    /(?:#|u0023)\{TfToken\[|-1\.88815\d*e\+289/,
    "the token of a list as a text",
    "use Fn.join or Fn.element for a text, and Fn.concat for a longer list",
  ],
  [
    /(?:&|u0026)\{TfToken\[|(?:String|Any) Map Token Value/,
    "the token of a map as a text",
    "use Fn.lookup for one value, or Fn.jsonencode for all",
  ],
  [
    /TfToken(?:\[|%5B)[\w:.-]*\.\d|<unresolved-(?:token|lazy)>|-8\.10956\d*e\+298/i,
    "a token that JavaScript has changed",
    "change it with Terraform's functions, such as Fn.urlencode, Fn.lower or Fn.jsonencode",
  ],
];

/** Whether a text has a token. `Token.isUnresolved` misses that of a number. */
export function hasToken(text: string): boolean {
  return IN_TEXT.test(text);
}

/** The literal parts and the tokens of a text, in their order. None is empty. */
export function partsOf(text: string): (string | IResolvable)[] {
  return text.split(IN_TEXT).flatMap((part, index): (string | IResolvable)[] => {
    if (index % 2 === 0) return part === "" ? [] : [part];
    // A user's text may only look like a token.
    return attempt(() => Tokenization.reverse(part.startsWith("$") ? part : Number(part))) ?? [part];
  });
}

/** A text that is the same in each synth, although cdktf numbers its tokens anew. */
export function withoutTokens(text: string): string {
  return text.replace(/TfToken\[[^\]]*\]/g, "");
}

/** Whether a text has any placeholder, working or not. */
export function hasPlaceholder(text: string): boolean {
  return BROKEN.some(([pattern]) => pattern.test(text));
}

/**
 * Refuses a text with a placeholder that cdktf cannot replace. The error leaves out the text, which may be a secret.
 *
 * @throws ValidationError
 */
export function refuseBrokenTokens(scope: IConstruct, property: string, text: string): void {
  const literals = text.split(IN_TEXT).filter((_, index) => index % 2 === 0);
  const problem = problemOf(literals.join(" "));
  if (problem !== undefined) throw new PropertyError(scope, property, problem);
}

const watched = new WeakSet<TerraformStack>();

/** Makes the synth of a construct's stack fail if a placeholder is left in a resource, a data source or a local value. */
export function refuseLeftPlaceholders(scope: IConstruct): void {
  const stack = TerraformStack.of(scope);
  if (watched.has(stack)) return;
  watched.add(stack);
  const toTerraform = stack.toTerraform.bind(stack);
  stack.toTerraform = () => {
    const configuration = toTerraform() as Record<string, unknown>;
    for (const section of ["resource", "data", "locals"]) search(stack, configuration[section], [section]);
    return configuration;
  };
}

function search(stack: TerraformStack, value: unknown, place: readonly string[], path?: string): void {
  if (typeof value === "object" && value !== null) {
    const { "//": comment, ...members } = value as { "//"?: { metadata?: { path?: string } } };
    const own = comment?.metadata?.path;
    for (const [key, member] of Object.entries(members)) {
      const within = own === undefined ? place : [];
      search(stack, key, within, own ?? path);
      search(stack, member, [...within, key], own ?? path);
    }
    return;
  }
  const problem = typeof value === "string" || Token.isUnresolved(value) ? problemOf(`${value}`) : undefined;
  if (problem === undefined) return;
  const scope = stack.node.findAll().find(({ node }) => node.path === path) ?? stack;
  throw new ValidationError(scope, `${JSON.stringify(place.join("."))} in the configuration ${problem}`);
}

function problemOf(text: string): string | undefined {
  const [, got, fix] = BROKEN.find(([pattern]) => pattern.test(text)) ?? [];
  return got && `must have only tokens that cdktf can replace, got ${got}; ${fix}`;
}
