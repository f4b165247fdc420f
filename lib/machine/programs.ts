import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { exists } from "../contracts/existence";

const MACHINES = join(__dirname, "../../machines");

/** Only a clone of the repository has this file. */
const BUNDLER = join(MACHINES, "bundle.js");

let built: string | undefined;

/** The folder with the bundles of our programs. The published package has them; a clone builds them when needed. */
export function bundlesFolder(): string {
  if (!exists(BUNDLER)) return join(MACHINES, "bundles");
  return (built ??= (createRequire(__filename)(BUNDLER) as { builtFolder(): string }).builtFolder());
}

/** The bundle of a program that `machines/bundle.js` lists, such as `agent`. */
export function programText(name: string): string {
  return readFileSync(join(bundlesFolder(), `programs/${name}.js`), "utf8");
}

/** The absolute path of a file or folder in `machines/scripts`. */
export function scriptPath(path: string): string {
  return join(MACHINES, "scripts", path);
}
