import { type Findings, Unreadable } from "./findings";
import type { Place, Tree } from "./tree";
import { type Reading, Template } from "./variables";

/** The beginning of a line: a name alone, or one before `=` or `:`. */
const NAME = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t]*(?:([=:])[ \t]*|(?=\n|$))/uy;

const VALUE = /"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\[^])*)'|([^\n]*)/y;

const ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  '"': '"',
  "\\": "\\",
  $: "$$",
};

/**
 * The variables of a file such as `.env`. Values may use the variables of `reading`, and those of earlier lines.
 *
 * @throws Unreadable with the line, but never with a value
 * @see https://docs.docker.com/reference/compose-file/services/#env_file-format
 */
export function readEnvFile(file: string, reading: Omit<Reading, "folder">): Map<string, Tree> {
  const text = reading.budget.read(file);
  const found = new Map<string, Tree>();
  const lookup = (name: string) => reading.lookup(name) ?? (found.get(name)?.value as string | undefined);
  let [position, line] = [0, 1];
  const take = (pattern: RegExp): readonly (string | undefined)[] => {
    pattern.lastIndex = position;
    const match = pattern.exec(text) ?? [""];
    position += match[0].length;
    line += match[0].split("\n").length - 1;
    return match;
  };
  while (position < text.length) {
    if (take(/\s+|#.*/y)[0] !== "") continue;
    const at = { file, line };
    const [, name, separator] = take(NAME);
    if (name === undefined) throw new Unreadable("a line must look like NAME=value, or begin with #", at);
    const value = separator ? valueOf(name, take(VALUE), at, { ...reading, lookup }) : reading.lookup(name);
    if (value !== undefined) found.set(name, { at, value, variables: [name] });
  }
  return hiddenIn(reading.findings, found);
}

/** The variables of a file with `format: raw`, whose values stay as they are. */
export function readRawEnvFile(file: string, { budget, lookup, findings }: Reading): Map<string, Tree> {
  const lines = budget.read(file).split("\n");
  const members = lines.flatMap((text, index) => {
    const [, name, value = lookup(name ?? "")] = /^\s*([^\s#=][^=]*)(?:=(.*))?$/s.exec(text) ?? [];
    if (name === undefined || value === undefined) return [];
    return [[name, { at: { file, line: index + 1 }, value, variables: [name] }] as const];
  });
  return hiddenIn(findings, new Map(members));
}

/** Any of the variables may become one of a service without passing through a template. */
function hiddenIn({ hidden }: Findings, variables: Map<string, Tree>): Map<string, Tree> {
  for (const [name, { value }] of variables) {
    hidden.allow(name);
    hidden.add(["services", "", "environment", name], [name], value as string);
  }
  return variables;
}

/** `\0101` is an octal `A`. Compose drops the first 0 of one that is incomplete or too large. */
function unescaped(whole: string, code: string): string {
  if (code.length > 1) return String.fromCharCode(parseInt(code, 8));
  return code === "0" ? "\\" : (ESCAPES[code] ?? whole);
}

function valueOf(
  name: string,
  [, double, single, bare = ""]: readonly (string | undefined)[],
  at: Place,
  reading: Omit<Reading, "folder">,
): string {
  if (single !== undefined) return single.replace(/\\[^]/g, (pair) => (pair === "\\'" ? "'" : pair));
  if (/^["']/.test(bare)) throw new Unreadable("a quote is never closed", at);
  const source =
    double?.replace(/\\(0[0-3][0-7]{2}|[^])/g, unescaped) ?? (bare.split(" #")[0] as string).trimEnd();
  const template = new Template(source, at, reading, name);
  const { text } = template.whole();
  for (const [unset, shown] of template.unset) reading.findings.variables.unsetInFiles.set(shown, unset);
  return text;
}
