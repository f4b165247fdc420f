import { cpSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { exists } from "../../lib/contracts/existence";
import { readJson, type Versions, writeJson } from "./json-file";

/**
 * The packages below a package, which are copied only if it needs them. Then its commands and add-ons, which an install script may
 * have built for this computer, its source maps, and its sources in TypeScript.
 */
const UNUSED = /(?:^|\/)node_modules$|^bin$|\/crypto\/build$|\.map$|(?<!\.d)\.ts$/;

/**
 * Copies packages and their dependencies into a stage, because npm packs a bundled package only from there, and not through a link.
 * The copies have no install scripts, and none of the optional packages that those would compile or check.
 */
export function bundlePackages(repository: string, stage: string, names: readonly string[]): void {
  const places = new Set(names.map((name) => placeOf(name, repository, ".")));
  // the loop also visits the places that it adds
  for (const place of places) {
    const [from, to] = [join(repository, place), join(stage, place)];
    const filter = (file: string) => !UNUSED.test(relative(from, file));
    cpSync(from, to, { recursive: true, dereference: true, filter });
    const manifest = readJson<{ dependencies?: Versions }>(join(from, "package.json"));
    const needed = Object.entries(manifest.dependencies ?? {}).filter(
      ([name]) => !name.startsWith("@types/"),
    );
    const dependencies = Object.fromEntries(needed);
    writeJson(join(to, "package.json"), {
      ...manifest,
      dependencies,
      optionalDependencies: undefined,
      scripts: undefined,
      bin: undefined,
    });
    for (const [name] of needed) places.add(placeOf(name, repository, place));
  }
}

/** The folder in which Node finds a package from another one, like `node_modules/ssh2`. */
function placeOf(name: string, repository: string, from: string): string {
  const place = join(from, "node_modules", name);
  if (exists(join(repository, place))) return place;
  if (from === ".") throw new Error(`the package ${name} is missing in ${repository}; run npm ci there`);
  return placeOf(name, repository, dirname(from));
}
