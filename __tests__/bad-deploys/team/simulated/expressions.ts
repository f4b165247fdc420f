/** Evaluates the simple templates of Terraform. Any other one gets a value that changes only with its text. */
import { sha256 } from "../../../../lib/contracts/hash";

/** Returns the value of a reference by its first two names, like `var` and `password`. @throws Error if it has none */
export type Scope = (first: string, second: string) => unknown;

type Expression = (scope: Scope) => unknown;

const same = (value: unknown) => value;

const FUNCTIONS: Readonly<Record<string, (...args: never[]) => unknown>> = {
  base64encode: (text: string) => Buffer.from(text).toString("base64"),
  formatdate: (_: string, time: string) => time.replace(/\D/g, ""),
  join: (separator: string, items: string[]) => items.join(separator),
  jsonencode: (value: unknown) => JSON.stringify(value),
  lookup: (map: Record<string, unknown>, key: string, fallback: unknown) => map[key] ?? fallback,
  nonsensitive: same,
  sensitive: same,
  sha256,
  split: (separator: string, text: string) => text.split(separator),
  tostring: String,
};

const OPERATORS: readonly (readonly [string, (left: unknown, right: unknown) => unknown])[] = [
  ["||", (left, right) => left || right],
  ["&&", (left, right) => left && right],
  ["==", (left, right) => left === right],
  ["!=", (left, right) => left !== right],
];

class Parser {
  private at = 0;

  constructor(private readonly text: string) {}

  /** @param isQuoted whether it ends at a quotation mark */
  public template(isQuoted = false): Expression {
    const plain = isQuoted ? /(?:\\.|\$\$\{|%%\{|(?![$%]\{)[^"\\])+/y : /(?:\$\$\{|%%\{|(?![$%]\{)[^])+/y;
    const parts: Expression[] = [];
    while (isQuoted ? !this.take(/"/y) : this.at < this.text.length) {
      const found = this.take(plain)?.replace(/([$%])\1\{/g, "$1{");
      const text = isQuoted && found !== undefined ? (JSON.parse(`"${found}"`) as string) : found;
      if (text === undefined) this.require(/\$\{/y);
      parts.push(text === undefined ? this.closedBy(/\s*\}/y) : () => text);
    }
    return parts.length === 1
      ? (parts[0] as Expression)
      : (scope) => parts.map((part) => part(scope)).join("");
  }

  private closedBy(end: RegExp): Expression {
    const expression = this.expression();
    this.require(end);
    return expression;
  }

  private expression(): Expression {
    const condition = this.operation(0);
    if (!this.take(/\s*\?/y)) return condition;
    const [yes, no] = [this.closedBy(/\s*:/y), this.expression()];
    return (scope) => (condition(scope) ? yes : no)(scope);
  }

  private operation(level: number): Expression {
    const [sign, apply] = OPERATORS[level] ?? [];
    if (sign === undefined || apply === undefined) return this.traversal();
    const left = this.operation(level + 1);
    if (!this.take(new RegExp(`\\s*${RegExp.escape(sign)}`, "y"))) return left;
    const right = this.operation(level);
    return (scope) => apply(left(scope), right(scope));
  }

  private traversal(): Expression {
    let result = this.term();
    for (let sign; (sign = this.take(/[.[]/y));) {
      const name = sign === "." && this.require(/[\w-]+/y);
      const [whole, key] = [result, name ? () => name : this.closedBy(/\s*\]/y)];
      result = (scope) => defined((whole(scope) as Record<string, unknown>)[key(scope) as string]);
    }
    return result;
  }

  private term(): Expression {
    this.take(/\s+/y);
    if (this.take(/"/y)) return this.template(true);
    if (this.take(/\(/y)) return this.closedBy(/\s*\)/y);
    if (this.take(/\[/y)) return this.list(/\s*\]/y);
    const literal = this.take(/(?:\d+|true|false|null)\b/y);
    if (literal !== undefined) return () => JSON.parse(literal) as unknown;
    const name = this.require(/[\w-]+/y);
    if (this.take(/\./y)) {
      const second = this.require(/[\w-]+/y);
      return (scope) => defined(scope(name, second));
    }
    this.require(/\(/y);
    if (name === "plantimestamp" && this.take(/\)/y)) return (scope) => scope("plan", "timestamp");
    if (name !== "try") {
      const args = this.list(/\s*\)/y);
      return (scope) =>
        (defined(FUNCTIONS[name]) as (...all: unknown[]) => unknown)(...(args(scope) as unknown[]));
    }
    const [first, fallback] = [this.closedBy(/\s*,/y), this.closedBy(/\s*\)/y)];
    return (scope) => {
      try {
        return first(scope);
      } catch {
        return fallback(scope);
      }
    };
  }

  private list(end: RegExp): Expression {
    const items: Expression[] = [];
    while (!this.take(end)) items.push(this.closedBy(/\s*,?/y));
    return (scope) => items.map((item) => item(scope));
  }

  private take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const [found] = pattern.exec(this.text) ?? [];
    this.at += found?.length ?? 0;
    return found;
  }

  private require(pattern: RegExp): string {
    return defined(this.take(pattern));
  }
}

function defined<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("the model of Terraform does not know this expression");
  return value;
}

/** Evaluates all texts in a value. */
export function evaluate(value: unknown, scope: Scope): unknown {
  if (Array.isArray(value)) return value.map((one) => evaluate(one, scope));
  if (typeof value === "object" && value !== null)
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, evaluate(one, scope)]));
  if (typeof value !== "string" || !/[$%]\{/.test(value)) return value;
  try {
    return new Parser(value).template()(scope);
  } catch {
    return sha256(value);
  }
}
