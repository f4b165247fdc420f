/**
 * The one place that turns a value of the program into Terraform's language.
 *
 * cdktf escapes nothing, so `${` and `%{` in a text are live template syntax. In the argument of a function, it also leaves quotes and
 * backslashes as they are, and writes the text of a `Lazy` without quotes.
 *
 * @see https://developer.hashicorp.com/terraform/language/expressions/strings#escape-sequences-1
 */
import { type IResolvable, type IResolveContext, Token, Tokenization } from "cdktf";
import type { IConstruct } from "constructs";
import { hasToken, partsOf } from "./placeholders";

/** The token for each text, so that equal texts stay equal. */
const tokens = new Map<string, string>();

/**
 * Makes Terraform pass a text on as it is written, with the value of each token in its place.
 *
 * @returns a template. If the text has a token, the result is one token, which also works as the argument of a function
 */
export function terraformLiteral(text: string): string {
  if (!hasToken(text)) return escaped(text);
  const [first, second] = partsOf(text);
  if (second === undefined && (isExpression(first) || first instanceof Literal)) return Token.asString(first);
  if (!tokens.has(text)) tokens.set(text, terraformValue(text));
  return tokens.get(text) as string;
}

/** A token for a value of any type, which works as the argument of a function. All texts in the value are literal. */
export function terraformValue(value: unknown): string {
  return Token.asString(new Literal(value));
}

/** Whether a text has a token whose result is known at synth, such as a `Lazy`. */
export function hasLazy(text: string): boolean {
  return partsOf(text).some((part) => typeof part !== "string" && !isExpression(part));
}

/** A value in which each `Lazy` is replaced by its result. Call it at synth. */
export function withoutLazy(scope: IConstruct, value: unknown): unknown {
  return settled({ scope, preparing: false, resolve: (one) => one, registerPostProcessor: () => {} }, value);
}

class Literal implements IResolvable {
  public readonly creationStack: string[] = [];

  constructor(public readonly value: unknown) {}

  public resolve(context: IResolveContext): unknown {
    const isArgument = context.suppressBraces;
    context.suppressBraces = true;
    const value = settled(context, this.value);
    if (isArgument) return expressionOf(context, value);
    context.suppressBraces = false;
    // Aspects such as the `SecurityGuard` can still read the entries of a list.
    if (Array.isArray(value)) return value.map(terraformValue);
    if (value === undefined) return undefined;
    context.suppressBraces = true;
    // A `$` in front of `${` would escape it.
    const literal = (text: string) => escaped(text).replace(/\$+$/, (signs) => `\${${quoted(signs)}}`);
    return typeof value === "string"
      ? templateOf(context, value, literal)
      : `\${${expressionOf(context, value)}}`;
  }

  public toString(): string {
    return Token.asString(this);
  }
}

/** Whether a token is a reference, a function or an operation. cdktf does not export their base class. */
function isExpression(token: unknown): token is IResolvable & { resolveArg: unknown } {
  return Tokenization.isResolvable(token) && "resolveArg" in (token as object);
}

/** Replaces all tokens but Terraform's expressions by their results. Those that remain are in texts. */
function settled(context: IResolveContext, value: unknown): unknown {
  if (typeof value === "string") {
    const parts = partsOf(value).map((part) => (typeof part === "string" ? part : settled(context, part)));
    if (parts.length === 1) return parts[0];
    return parts
      .map((part) => (typeof part === "object" || part === undefined ? terraformValue(part) : part))
      .join("");
  }
  const [token] = Token.isUnresolved(value) ? Tokenization.reverse(value) : [];
  if (isExpression(token)) return Token.asString(token);
  if (token instanceof Literal) return settled(context, token.value);
  const resolve = (inner: unknown) => settled(context, inner);
  if (token !== undefined) return resolve(token.resolve({ ...context, resolve }));
  if (Array.isArray(value)) return value.map(resolve);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [resolve(key), resolve(member)]));
}

function expressionOf(context: IResolveContext, value: unknown): string {
  if (typeof value === "string") {
    const [first, second] = partsOf(value);
    if (second === undefined && typeof first === "object") return `${context.resolve(first)}`;
    return `"${templateOf(context, value, (text) => quoted(text).slice(1, -1))}"`;
  }
  if (Array.isArray(value)) return `[${value.map((one) => expressionOf(context, one)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value ?? null);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return `{${members.map(([key, one]) => `(${expressionOf(context, key)}) = ${expressionOf(context, one)}`).join(", ")}}`;
}

function templateOf(context: IResolveContext, text: string, literal: (text: string) => string): string {
  return partsOf(text)
    .map((part) => (typeof part === "string" ? literal(part) : `\${${context.resolve(part)}}`))
    .join("");
}

function escaped(text: string): string {
  return text.replace(/([$%])\{/g, "$1$1{");
}

function quoted(text: string): string {
  const escape = (sign: string) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `"${text
    .replace(/["\\]/g, "\\$&")
    .replace(/\n/g, "\\n")
    .replace(/[$%\p{Cc}]/gu, escape)}"`;
}
