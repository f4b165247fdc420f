import * as fs from "node:fs";

/** The stats of a file or folder, following links; `undefined` if there is none. */
export function statsOf(path: string): fs.Stats | undefined {
  return fs.existsSync(path) ? fs.statSync(path) : undefined;
}
