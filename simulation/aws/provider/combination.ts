import type { Problem } from "./problem";
import { type Computed, type Fields, isAbsent, isFields, UNKNOWN, type Value, valuesAt } from "./value";

/** Values of arguments with which something holds. */
export type Condition = Readonly<Record<string, readonly Value[]>>;

/** Arguments that exclude or need each other. A dot separates a block from its argument. */
export type Combination =
  | {
      readonly kind: "conflicts" | "requires";
      readonly argument: string;
      readonly with: readonly string[];
    }
  | {
      readonly kind: "exactly-one" | "at-least-one" | "none";
      readonly of: readonly string[];
      /**
       * Choice with which it counts. Such a rule is checked only when a change is planned, as the real provider does.
       *
       * @default - always
       */
      readonly when?: Condition;
    };

/** Whether the arguments have the values of a condition. */
export function isMet(condition: Condition, config: Fields, defaults: Computed = {}, block = ""): boolean {
  return Object.entries(condition).every(([path, values]) => {
    const [value = null] = valuesAt(config, within(block, path));
    return values.includes(value ?? defaults[path] ?? null);
  });
}

/**
 * Problems of a configuration with one combination, in each instance of the block that has all its arguments. An argument whose
 * value is unknown may still turn out to be absent.
 */
export function combinationProblems(rule: Combination, config: Fields, defaults: Computed = {}): Problem[] {
  const paths = "of" in rule ? [...rule.of, ...Object.keys(rule.when ?? {})] : [rule.argument, ...rule.with];
  const block = commonBlock(paths);
  const instances = block === "" ? [config] : valuesAt(config, block.split(".")).flat().filter(isFields);
  return instances.flatMap((instance) => {
    if ("of" in rule && rule.when !== undefined && !isMet(rule.when, instance, defaults, block)) return [];
    const values = (path: string) => valuesAt(instance, within(block, path));
    const attribute = paths[0]?.split(".")[0];
    return problemsOf(rule, {
      isSet: (path) => values(path).some((value) => value !== UNKNOWN && !isAbsent(value)),
      mayBeSet: (path) => values(path).some((value) => !isAbsent(value)),
    }).map((problem) => ({ attribute, ...problem }));
  });
}

/** Which arguments of one instance are set, as far as the plan knows. */
interface Given {
  isSet(path: string): boolean;
  mayBeSet(path: string): boolean;
}

function problemsOf(rule: Combination, { isSet, mayBeSet }: Given): Problem[] {
  if ("argument" in rule) {
    const { kind, argument } = rule;
    if (!isSet(argument)) return [];
    return kind === "conflicts"
      ? rule.with.filter(isSet).map((other) => conflict(`"${argument}": conflicts with ${other}`))
      : rule.with.filter((other) => !mayBeSet(other)).map((other) => missing(`"${argument}" needs ${other}`));
  }
  const set = rule.of.filter(isSet);
  const names = rule.of.join(",");
  const reason = rule.when === undefined ? "" : ` with ${JSON.stringify(rule.when)}`;
  if (rule.kind === "none") return set.map((name) => conflict(`"${name}" is not supported${reason}`));
  if (!rule.of.some(mayBeSet)) {
    const count = rule.kind === "exactly-one" ? "one" : "at least one";
    return [missing(`${count} of \`${names}\` must be specified${reason}`)];
  }
  if (rule.kind === "at-least-one" || set.length < 2) return [];
  const detail = `only one of \`${names}\` can be specified, but \`${set.join(",")}\` were specified`;
  return [{ summary: "Invalid combination of arguments", detail, attribute: set[1]?.split(".")[0] }];
}

function conflict(detail: string): Problem {
  return { summary: "Conflicting configuration arguments", detail };
}

function missing(detail: string): Problem {
  return { summary: "Missing required argument", detail };
}

/** Path of the innermost block that has all arguments; empty if they have none in common. */
function commonBlock(paths: readonly string[]): string {
  const [first = [], ...others] = paths.map((path) => path.split(".").slice(0, -1));
  const length = first.findIndex((name, at) => others.some((other) => other[at] !== name));
  return first.slice(0, length < 0 ? first.length : length).join(".");
}

/** The names of a path that follow those of a block. */
function within(block: string, path: string): string[] {
  return path.split(".").slice(block === "" ? 0 : block.split(".").length);
}
