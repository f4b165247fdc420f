/** The entrance for the props of every public construct. The table of properties has their types, so a new one needs no code here. */
import { type IResolvable, LazyBase, Token, Tokenization } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { PropertyError, ValidationError } from "../errors";
import { guardFromAspects } from "./aspect-guard";
import { misspeltName, mistypedName } from "./misspelt-key";
import { hasToken, partsOf, refuseBrokenTokens } from "./placeholders";
import { validateKind } from "./property-kinds";
import { PROPERTY_NAMES } from "./property-names";
import { refuseSecondCore } from "./second-core";
import { terraformLiteral } from "./terraform-literal";
import { invalid, validateKnownList } from "./value-checks";

type Struct = keyof typeof PROPERTY_NAMES;

/** Most properties are short, and a wrong guess costs nothing here. */
const SHORTEST_GUESS = 4;

const MAP_FIX =
  'write its names in the program; its values may be tokens, as in { NAME: Fn.lookup(map, "NAME") }';

/**
 * Properties that become arguments of `Fn`, which mishandles text around a token. So each becomes one token. Others keep their literal
 * parts, which checks and warnings read.
 */
const ARGUMENTS =
  /(?:KeyFile|[hH]ost|instanceId|\]\.name|clusterSecret|registryAuth|[rR]oleArn)$|(?:RoleArns|[cC]idrs|domainNames|dnsEnvironment)\[/;

/** The types of maps in which an entry without a value means the default. */
const OPTIONAL_ENTRIES = /^(?:IVolume|SockShopServiceOptions)$/;

const own = new WeakSet<object>();

/** Marks props that this library has put together itself, from more than the construct reads. */
export function ownProps<Props extends object>(props: Props): Props {
  own.add(props);
  return props;
}

/**
 * Checks the names and the tokens in props, at every depth. `tsx` runs a program without a check of its types, and even `tsc` does not
 * check an object that is spread into another. Every constructor comes here, so this also guards the construct from aspects.
 *
 * @param prefix path of the object in the props, like `healthCheck.`
 * @returns the props, or a copy in which `Token.isUnresolved` finds every token of a text, and `Fn` can take each of them
 * @throws ValidationError for an unknown property, unless a subclass has added it, and for a token that cannot work in its place
 */
export function checkedProps<Props>(scope: IConstruct, struct: Struct, props: Props, prefix = ""): Props {
  refuseSecondCore(scope);
  const isOfConstruct = prefix === "" && /(?:Props|Attributes)$/.test(struct);
  if (isOfConstruct) guardFromAspects(scope);
  // A value of the wrong kind has its own error.
  if (!isPlain(props) || Array.isArray(props) || own.has(props)) return props;
  const types = new Map(
    PROPERTY_NAMES[struct].split(" ").map((one) => one.split(":") as [string, string | undefined]),
  );
  const isOfSubclass = isOfConstruct && isSubclass(scope);
  return withMembers(
    isOfSubclass ? withoutOwn(scope, struct, props, [...types.keys()]) : props,
    (name, value) => {
      if (value === undefined || types.has(name))
        return [name, checked(scope, `${prefix}${name}`, types.get(name) ?? "string", value)];
      // The value is left out, as it may be a secret.
      throw new ValidationError(
        scope,
        `'${prefix}${name}' is not a property of ${struct}; ${advice(name, [...types.keys()])}`,
      );
    },
  );
}

/** The same for a text that is the argument of a method. */
export function checkedText(scope: IConstruct, name: string, text: string): string {
  return checked(scope, name, "string", text) as string;
}

/** The same for a list of texts. */
export function checkedTexts(scope: IConstruct, name: string, texts: string[]): string[] {
  return checked(scope, name, "[]", texts) as string[];
}

/** Each public construct extends `Construct` itself. */
function isSubclass(scope: IConstruct): boolean {
  return Object.getPrototypeOf(scope.constructor) !== Construct;
}

/**
 * Leaves out the properties that a user's subclass has added, so that no later code takes one for ours.
 *
 * @throws ValidationError for a name that is almost one of ours
 */
function withoutOwn<Props extends object>(
  scope: IConstruct,
  struct: Struct,
  props: Props,
  known: string[],
): Props {
  const ours = { ...props };
  for (const [name, value] of Object.entries(props).filter(([key]) => !known.includes(key))) {
    const meant = value === undefined ? undefined : mistypedName(name, known);
    if (meant !== undefined)
      throw new ValidationError(
        scope,
        `'${name}' is not a property of ${struct}; did you mean '${meant}'? If it belongs to your subclass, do not pass it to super`,
      );
    Reflect.deleteProperty(ours, name);
  }
  return ours;
}

/** @param type as in the table */
function checked(scope: IConstruct, name: string, type: string, value: unknown): unknown {
  if (value === undefined || value === null) return value;
  if (/\W$/.test(type)) return checkedCollection(scope, name, type, value);
  // Constructs, dependencies and numbers have their own checks.
  if (/^(?:I[A-Z]|number$)/.test(type)) return value;
  if (type === "any") return withinValue(scope, name, value);
  const isToken = Token.isUnresolved(value);
  if (type === "string") {
    if (isToken && typeof value === "object" && !Tokenization.isResolvable(value))
      throw invalid(
        scope,
        name,
        "be a string",
        value,
        "make one of a list or a map with Fn.join or Fn.lookup",
      );
    return withinValue(scope, name, isToken ? Token.asString(value) : value);
  }
  if (isToken && type === "boolean")
    throw invalid(scope, name, "be known at synth", value, "give true or false");
  if (isToken) throw invalid(scope, name, `be of the type ${type}`, value, "API.md shows how to make one");
  if (type in PROPERTY_NAMES) return checkedProps(scope, type as Struct, value, `${name}.`);
  return withinValue(scope, name, value);
}

function checkedCollection(scope: IConstruct, name: string, type: string, value: unknown): unknown {
  const [inner, isMap] = [type.slice(0, -2) || "string", type.endsWith("{}")];
  if (Token.isUnresolved(value)) {
    if (isMap) throw invalid(scope, name, "be an object known at synth", value, MAP_FIX);
    if (inner !== "string") validateKnownList(scope, name, value);
    // Some lists of texts may be tokens, so their own checks decide.
    const [token] = Tokenization.reverse(value);
    return Token.asList(token instanceof LazyBase ? Token.asAny(forFunctions(token)) : (token ?? value));
  }
  if (!isPlain(value)) return value;
  return withMembers(value, (key, member) => {
    const place = Array.isArray(value) ? key : hasToken(key) ? "…" : JSON.stringify(key);
    const entry = checked(scope, `${name}[${place}]`, inner, member);
    if (isMap && !Array.isArray(value)) validateEntry(scope, `${name}[${place}]`, inner, entry);
    return [withinValue(scope, name, key) as string, entry];
  });
}

/** Refuses an entry of a map without a value, as `process.env.NAME` may give, and a number in place of a text. */
function validateEntry(scope: IConstruct, name: string, type: string, value: unknown): void {
  const isMissing = value === undefined || value === null;
  if (isMissing && !OPTIONAL_ENTRIES.test(type))
    throw new PropertyError(scope, name, `must have a value, got ${value}; give it one, or leave it out`);
  if (type === "string") validateKind(scope, name, value, { kind: "text" });
}

/** Checks a text, or all texts in an object such as a `HealthCheck`. */
function withinValue(scope: IConstruct, name: string, value: unknown): unknown {
  if (typeof value === "string") {
    refuseBrokenTokens(scope, name, value);
    if (!hasToken(value)) return value;
    if (ARGUMENTS.test(name)) return terraformLiteral(value);
    return partsOf(value)
      .map((part) => (typeof part === "string" ? part : forFunctions(part)))
      .join("");
  }
  if (typeof value !== "object" || value === null) return value;
  if (Tokenization.isResolvable(value)) return forFunctions(value);
  if (Construct.isConstruct(value) || Token.isUnresolved(value)) return value;
  return withMembers(value, (key, member) => [key, withinValue(scope, name, member)]);
}

/** The placeholder for a token in a text. */
function forFunctions(token: IResolvable): string {
  return token instanceof LazyBase ? terraformLiteral(Token.asString(token)) : Token.asString(token);
}

/** An object or a list with changed members; the same one if none changes. */
function withMembers<Value extends object>(
  value: Value,
  change: (key: string, member: unknown) => readonly [string, unknown],
): Value {
  const before = Object.entries(value);
  const after = before.map(([key, member]) => change(key, member));
  if (after.every(([key, member], at) => key === before[at]?.[0] && Object.is(member, before[at]?.[1])))
    return value;
  if (Array.isArray(value)) return after.map(([, member]) => member) as Value;
  const symbols = Object.getOwnPropertySymbols(value).map((key) => [key, value[key as keyof Value]] as const);
  return Object.setPrototypeOf(
    Object.fromEntries([...after, ...symbols]),
    Object.getPrototypeOf(value),
  ) as Value;
}

function advice(name: string, known: readonly string[]): string {
  const meant = misspeltName(name, known, SHORTEST_GUESS) ?? known.find((one) => one.startsWith(name));
  return meant === undefined ? "remove it, or find the right name in API.md" : `did you mean '${meant}'?`;
}

/** An instance of a class has members that nobody means as properties. */
function isPlain(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Token.isUnresolved(value)) return false;
  return Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}
