/** Finds and reads the scripts of direnv, without running them. */
import { readdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join } from "node:path";
import { exists } from "../contracts/existence";
import { attempt } from "../contracts/attempt";

const ASSIGNMENT = /(?<=^|[\s;])(\w+)=((?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s;"'\\])*)/g;
const QUOTED = /'([^']*)'|"((?:[^"\\]|\\.)*)"|[^"']+/g;
const EXPANSION = /\\(.)|\$(\w+)|\$\{(\w+)(?::?[-=]([^}]*))?\}/g;

/** Whether a file has a name like `.envrc` or `.envrc.local`. */
export function isEnvrc(path: string): boolean {
  return /^\.envrc(?:$|[.~_-](?!example|sample|dist|template))/.test(basename(path));
}

/** Those in a folder and above it, up to the root of its repository, and below the home folder. */
export function envrcFilesAbove(folder: string): string[] {
  if (folder === homedir() || folder === dirname(folder)) return [];
  const own = (attempt(() => readdirSync(folder)) ?? []).filter(isEnvrc).map((name) => join(folder, name));
  return exists(join(folder, ".git")) ? own : [...own, ...envrcFilesAbove(dirname(folder))];
}

/** Whether any branch of a script gives a variable this value. The output of a command is not known. */
export function assigns(file: string, name: string, value: string): boolean {
  const known = new Map<string, string>();
  const expand = (text: string) =>
    text.replace(
      EXPANSION,
      (whole, escaped?: string, bare?: string, braced?: string, fallback?: string) =>
        escaped ?? known.get(bare ?? braced ?? "") ?? fallback ?? whole,
    );
  const script = (attempt(() => readFileSync(file, "utf8")) ?? "").replace(/^\s*#.*/gm, "");
  for (const [, variable = "", word = ""] of script.matchAll(ASSIGNMENT)) {
    const text = word.replace(
      QUOTED,
      (part, single?: string, double?: string) => single ?? expand(double ?? part),
    );
    if (variable === name && text === value) return true;
    known.set(variable, text);
  }
  return false;
}
