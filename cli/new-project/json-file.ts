import { readFileSync, writeFileSync } from "node:fs";

/** Versions of packages, by name, as in package.json. */
export type Versions = Readonly<Record<string, string>>;

/** Reads a file of npm, such as package.json, without checking its type. */
export function readJson<T>(file: string): T {
  return JSON.parse(readFileSync(file, "utf8")) as T;
}

/** Writes such a file, as npm formats it. */
export function writeJson(file: string, content: object): void {
  writeFileSync(file, `${JSON.stringify(content, undefined, 2)}\n`);
}
