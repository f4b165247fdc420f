/** The grammar of Traefik's rules and constraints: calls with texts, `!`, `&&`, `||` and parentheses. */
import { Refusal, type Setting } from "../settings";

/** The meaning of each part of an expression. */
export interface Meaning<Value> {
  /** @param name in lower case */
  call(name: string, texts: readonly string[]): Value;
  not(value: Value): Value;
  and(one: Value, other: Value): Value;
  or(one: Value, other: Value): Value;
}

const LONGEST = 8000;
const DEEPEST = 30;

/** @throws Refusal if the setting is no expression */
export function evaluate<Value>(origin: Setting, meaning: Meaning<Value>): Value {
  const refuse = (problem: string): never => {
    throw new Refusal(origin, `${problem}; write it like Host(\`example.com\`) && PathPrefix(\`/api\`)`);
  };
  if (origin.value.length > LONGEST) refuse(`must have at most ${LONGEST} characters`);
  const tokens = [...(origin.value.match(/`[^`]*`|"(?:[^"\\]|\\.)*"|\w+|&&|\|\||\S/g) ?? [])].reverse();
  const takes = (token: string) => tokens[tokens.length - 1] === token && tokens.pop() !== undefined;
  const expect = (form: RegExp, what: string) =>
    form.exec(tokens.pop() ?? "")?.input ?? refuse(`${what} is missing`);
  const text = () => {
    const token = expect(/^[`"][^]/, "a text in backticks");
    return (token.startsWith('"') ? token.replace(/\\(.)/g, "$1") : token).slice(1, -1);
  };
  const closed = <Inner>(inner: Inner) => {
    expect(/^\)/, "a closing parenthesis");
    return inner;
  };
  const single = (depth: number): Value => {
    if (depth > DEEPEST) refuse(`must be nested at most ${DEEPEST} deep`);
    if (takes("!")) return meaning.not(single(depth + 1));
    if (takes("(")) return closed(any(depth + 1));
    const name = expect(/^\w/, "the name of a matcher");
    expect(/^\(/, "an opening parenthesis");
    const texts = [text()];
    while (takes(",")) texts.push(text());
    return meaning.call(name.toLowerCase(), closed(texts));
  };
  const all = (depth: number): Value => {
    let value = single(depth);
    while (takes("&&")) value = meaning.and(value, single(depth));
    return value;
  };
  const any = (depth: number): Value => {
    let value = all(depth);
    while (takes("||")) value = meaning.or(value, all(depth));
    return value;
  };
  const value = any(0);
  return tokens.length === 0 ? value : refuse("&& or || is missing");
}
