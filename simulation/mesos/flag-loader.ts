import { parseDuration } from "./duration";
import { parseJson } from "./json-value";
import { MESSAGES } from "./messages";
import { UsageError } from "./usage-error";

/** One flag of a program, and how its value is read. */
export interface FlagDefinition<Value = unknown> {
  /** Converts the text of the value. */
  readonly read: (text: string) => Value;
  readonly boolean?: boolean;
  /**
   * Treatment of paths. `file`: the value is the path itself, with or without `file://`. `bare`: the value is the
   * file's content, also for a path without `file://`.
   *
   * @default - the value is the file's content only for a path with `file://`
   */
  readonly path?: "file" | "bare";
  /** Default that the usage text names. */
  readonly default?: string;
}

/** The flags of a program by their names. */
export type FlagTable = Readonly<Record<string, FlagDefinition>>;

/** The values of a table's flags; those that are not given are undefined. */
export type FlagValues<Table extends FlagTable> = {
  readonly [Name in keyof Table]?: ReturnType<Table[Name]["read"]>;
};

/** Sources of the flags' values. */
export interface FlagSource {
  readonly args: readonly string[];
  /** Variables `MESOS_<FLAG>`. The command line overrides them, and unknown ones are ignored. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Reads a file of the machine; its error's message is shown. */
  readonly readFile: (path: string) => string;
}

/** A flag with any text as its value. */
export const TEXT: FlagDefinition<string> = { read: (value) => value };

/** A flag that is on or off: `--x`, `--no-x`, `--x=true`. */
export const BOOLEAN: FlagDefinition<boolean> = { read: readBoolean, boolean: true };

/** A flag whose value is the name of a file or directory. */
export const PATH: FlagDefinition<string> = { read: (value) => value, path: "file" };

/** A flag with items between commas. */
export const LIST: FlagDefinition<readonly string[]> = {
  read: (value) => value.split(",").filter((item) => item !== ""),
};

/** A flag whose value is JSON. */
export const JSON_TEXT: FlagDefinition = { read: parseJson };

/** A flag whose value is a duration, converted to seconds. */
export const DURATION: FlagDefinition<number> = { read: parseDuration };

/**
 * Reads a command line as all programs of Mesos do. Words that are not flags are skipped, `--` ends the flags, and a
 * value of the form `file:///path` is replaced by the content of the file.
 *
 * @throws UsageError with the text of the real programs
 */
export function loadFlags(
  table: FlagTable,
  { args, env = {}, readFile }: FlagSource,
): Record<string, unknown> {
  const loaded: Record<string, unknown> = {};
  const end = args.indexOf("--");
  for (const arg of end < 0 ? args : args.slice(0, end)) {
    const [, given, value] = /^--([^=]+)(?:=([\s\S]*))?$/.exec(arg) ?? [];
    if (given === undefined) continue;
    const { name, raw } = resolveFlag(table, given, value);
    if (name in loaded) throw new UsageError(MESSAGES.repeatedFlag(name, given));
    loaded[name] = readValue(table, name, raw, readFile);
  }
  for (const name of Object.keys(table)) {
    const raw = env[`MESOS_${name.toUpperCase()}`];
    if (raw !== undefined && !(name in loaded)) loaded[name] = readValue(table, name, raw, readFile);
  }
  return loaded;
}

/** Usage text, for `--help` and after the message of every usage error. */
export function usageOf(program: string, table: FlagTable): string {
  const lines = Object.entries(table).map(([name, flag]) => {
    const help = flag.default === undefined ? "" : `  (default: ${flag.default})`;
    return flag.boolean ? `  --[no-]${name}${help}` : `  --${name}=VALUE${help}`;
  });
  return [`Usage: ${program} [options]`, "", ...lines].join("\n");
}

function resolveFlag(
  table: FlagTable,
  given: string,
  value: string | undefined,
): { name: string; raw: string } {
  const flag = definitionOf(table, given);
  if (flag) {
    if (value !== undefined) return { name: given, raw: value };
    if (!flag.boolean) throw new UsageError(MESSAGES.missingValue(given));
    return { name: given, raw: "true" };
  }
  if (!given.startsWith("no-")) throw new UsageError(MESSAGES.unknownFlag(given));
  const name = given.slice("no-".length);
  const negated = definitionOf(table, name);
  if (!negated) throw new UsageError(MESSAGES.unknownNegatedFlag(name));
  if (!negated.boolean) throw new UsageError(MESSAGES.negatedNonBoolean(name));
  if (value !== undefined) throw new UsageError(MESSAGES.negatedWithValue(name, value));
  return { name, raw: "false" };
}

function definitionOf(table: FlagTable, name: string): FlagDefinition | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}

function readValue(table: FlagTable, name: string, raw: string, readFile: FlagSource["readFile"]): unknown {
  const { read, path } = table[name] as FlagDefinition;
  try {
    const file =
      /^file:\/\/(\/.*)$/.exec(raw)?.[1] ?? (path === "bare" && raw.startsWith("/") ? raw : undefined);
    if (path === "file") return read(file ?? raw);
    return read(file === undefined ? raw : contentOf(file, readFile));
  } catch (error) {
    throw new UsageError(MESSAGES.badValue(name, raw, (error as Error).message));
  }
}

function contentOf(file: string, readFile: FlagSource["readFile"]): string {
  try {
    return readFile(file);
  } catch (error) {
    throw new Error(MESSAGES.unreadable(file, (error as Error).message));
  }
}

function readBoolean(value: string): boolean {
  if (value === "true" || value === "1") return true;
  if (value === "false" || value === "0") return false;
  throw new Error(MESSAGES.notBoolean);
}
