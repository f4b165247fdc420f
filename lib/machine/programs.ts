import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

/** Only a clone of the repository has this file. */
const BUNDLER = join(__dirname, "../../machines/bundle.js");

let built: string | undefined;

/** The folder `lib` with the bundles of our programs in it. The published package has them; a clone builds them when needed. */
export function bundledLibrary(): string {
  if (!existsSync(BUNDLER)) return join(__dirname, "..");
  return (built ??= (createRequire(__filename)(BUNDLER) as { builtFolder(): string }).builtFolder());
}

/** The bundle of a program that `machines/bundle.js` lists, such as `agent`. */
export function programText(name: string): string {
  return readFileSync(join(bundledLibrary(), `machine/bundles/${name}.js`), "utf8");
}
