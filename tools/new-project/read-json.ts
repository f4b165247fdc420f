import { readFileSync } from "node:fs";

/** Reads a file of npm, such as package.json, without checking its type. */
export function readJson<T>(file: string): T {
  return JSON.parse(readFileSync(file, "utf8")) as T;
}
