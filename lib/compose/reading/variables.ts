import { groupOf, PRODUCTION } from "../../contracts/environment-format";
import type { SecretSources } from "../../private/secret-sources";
import type { Budget } from "./budget";
import { type Findings, Unreadable } from "./findings";
import { isList, isMapping, type Path, type Place, type Tree } from "./tree";

/** Gives the value of a variable, if it is set. */
export type Lookup = (name: string) => string | undefined;

/** The context that is passed to each function while the files are read. */
export interface Reading {
  readonly findings: Findings;
  readonly budget: Budget;
  readonly lookup: Lookup;
  /** Folder from which relative paths lead. */
  readonly folder: string;
  /** Only in a program with environments. */
  readonly environment?: EnvironmentFiles;
  /** The program's list, which gets each file with secrets that the project names. */
  readonly sources?: SecretSources;
}

/** The files with the secrets of the environment for which a program runs. */
export interface EnvironmentFiles {
  /** The name of that environment. */
  readonly name: string;
  /** The file that it reads in place of one with production's secrets. */
  readonly ownFile: (path: string) => string;
}

const DEEPEST = 40;

const QUOTE = "put the value in single quotes to keep its $";

/** Puts the variables into all texts of a tree. One that cannot be completed is refused, and left out. */
export function interpolated(tree: Tree, path: Path, reading: Reading): Tree | undefined {
  const { at, value } = tree;
  const { hidden } = reading.findings;
  if (path.length === 0) hidden.allow(at.file);
  if (isList(value))
    return {
      ...tree,
      value: value.flatMap((one, index) => interpolated(one, [...path, index], reading) ?? []),
    };
  if (isMapping(value)) {
    const members = [...value].flatMap(([key, one]) => {
      hidden.allow(key);
      const member = interpolated(one, [...path, key], reading);
      return member === undefined ? [] : [[key, member] as const];
    });
    return { ...tree, value: new Map(members) };
  }
  hidden.allow(String(value));
  if (typeof value !== "string" || !value.includes("$")) return tree;
  return reading.findings.attempt(at, path, () => {
    const { text, variables, unset } = new Template(value, at, reading).whole();
    hidden.addCompleted(
      keyOf(path, value),
      new Map(variables.map((name) => [name, reading.lookup(name) ?? ""])),
      text,
    );
    return { ...tree, value: text, variables, unset, template: value };
  });
}

/** The path of a value, in which an entry `NAME=value` of `environment` has its name instead of its position. */
function keyOf(path: Path, template: string): Path {
  if (path[2] !== "environment" || typeof path[3] !== "number") return path;
  return [...path.slice(0, 3), ...(/^[^=$]+(?==)/.exec(template) ?? [])];
}

/**
 * A text with variables: `$NAME`, `${NAME}`, and `${NAME:-default}` with each of the operators `-`, `+` and `?`. `$$` is a `$`.
 *
 * @see https://docs.docker.com/reference/compose-file/interpolation/
 */
export class Template {
  private position = 0;
  private uses = 0;
  private readonly variables = new Set<string>();
  /** How messages name each variable that is not set. */
  public readonly unset = new Map<string, string>();

  /** @param key the variable whose value this is, in a file such as `.env`. Messages then name only that, as `$` may be in a password */
  constructor(
    private readonly source: string,
    private readonly at: Place,
    private readonly reading: Omit<Reading, "folder">,
    private readonly key?: string,
  ) {}

  /**
   * The completed text, and the names of the variables whose values are in it or are missing.
   *
   * @throws Unreadable if the syntax is wrong, or a required variable has no value
   */
  public whole(): { text: string; variables: string[]; unset: string[] } {
    return { text: this.text(0, true), variables: [...this.variables], unset: [...this.unset.keys()] };
  }

  /** Reads to the end, or within braces to the closing one. A part that is not used is only skipped. */
  private text(depth: number, isUsed: boolean): string {
    let [text, braces] = ["", 0];
    while (this.position < this.source.length) {
      const part = this.take(/[^${}]+|\$\$|\$[A-Za-z_]\w*|\$\{|[^]/y) as string;
      if (part === "}" && depth > 0 && braces === 0) return text;
      if (part === "{" || part === "}") braces += part === "{" ? 1 : -1;
      if (part === "${") text += this.braced(depth + 1, isUsed);
      else if (/^\$\w/.test(part)) text += isUsed ? this.valueOf(this.use(part.slice(1))) : "";
      else text += part === "$$" ? "$" : part;
    }
    if (depth > 0) throw this.wrongSyntax("a ${ has no }");
    return text;
  }

  private braced(depth: number, isUsed: boolean): string {
    const [name, operator] = [this.take(/[A-Za-z_]\w*/y), this.take(/:?[-+?]|\}/y)];
    if (name === undefined || operator === undefined || depth > DEEPEST)
      throw this.wrongSyntax("a variable must look like ${NAME} or ${NAME:-default}");
    if (isUsed) this.use(name, operator !== "}");
    if (operator === "}") return isUsed ? this.valueOf(name) : "";
    const value = this.reading.lookup(name);
    const isSet = operator.startsWith(":") ? Boolean(value) : value !== undefined;
    const takesArgument = operator.endsWith("+") === isSet;
    const start = this.position;
    const argument = this.text(depth, isUsed && takesArgument);
    if (!isUsed) return "";
    if (!takesArgument) return isSet ? this.valueOf(name) : "";
    if (!operator.endsWith("?")) return argument;
    if (this.key !== undefined)
      throw new Unreadable(
        `the value of ${this.key} requires a variable that has no value; set that, or ${QUOTE}`,
        this.at,
      );
    const reason = this.source.slice(start, this.position - 1);
    throw new Unreadable(
      `the variable ${name} needs a value${reason && ` (${reason})`}; set it in ${this.envFile}`,
      this.at,
    );
  }

  /** Another environment never reads production's file. */
  private get envFile(): string {
    const { name = PRODUCTION } = this.reading.environment ?? {};
    return name === PRODUCTION ? ".env" : `.env.${groupOf(name)}`;
  }

  /** Notes that the text depends on a variable, and returns its name. */
  private use(name: string, isOptional = false): string {
    const { lookup, findings } = this.reading;
    this.uses++;
    findings.variables.add(this.shown(name), lookup(name), isOptional);
    return name;
  }

  /** How messages name the variable that was used last. */
  private shown(name: string): string {
    return this.key === undefined ? name : `variable ${this.uses} in the value of ${this.key}`;
  }

  private valueOf(name: string): string {
    const { lookup, findings, budget } = this.reading;
    const value = lookup(name);
    if (value === undefined)
      findings.add(
        "warning",
        this.at,
        [],
        this.key === undefined
          ? `the variable ${name} is not set, so it is empty; set it in ${this.envFile}`
          : `the value of ${this.key} has a $ before a name that is not set, so that part is left out; ${QUOTE}`,
      );
    if (value === undefined) this.unset.set(name, this.shown(name));
    if (value) this.variables.add(name);
    budget.spend(this.at, "characters", value?.length ?? 0);
    return value ?? "";
  }

  private wrongSyntax(rule: string): Unreadable {
    return new Unreadable(
      this.key === undefined
        ? `${rule}; for a plain $, write $$`
        : `in the value of ${this.key}, ${rule}; ${QUOTE}`,
      this.at,
    );
  }

  private take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.position;
    const [part] = pattern.exec(this.source) ?? [];
    this.position += part?.length ?? 0;
    return part;
  }
}
