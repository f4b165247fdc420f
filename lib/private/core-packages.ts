/**
 * Chooses between cdktf and its successor CDK Terrain. In the npm package, all imports of cdktf and its providers lead here: see
 * `cli/new-project/core-imports.ts`. So this file must not import them itself.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { compileFunction } from "node:vm";
import { attempt, parsed, succeeds } from "../contracts/attempt";
import { readText } from "../contracts/text-file";

type Manifest = Partial<Record<"dependencies" | "devDependencies", object>>;

const ownRequire = createRequire(__filename);
const isInstalled = (name: string): boolean => succeeds(() => ownRequire.resolve(name));

/** Whether the project is written for CDK Terrain. Its CLI or another project of a workspace may also have installed `cdktn`. */
export const IS_TERRAIN = namesTerrain(process.cwd()) && isInstalled("cdktn");

const loaded = new Map<string, unknown>();

/** Loads a module of cdktf or of its providers, or the same module for CDK Terrain. */
export function corePackage(name: string): unknown {
  if (!loaded.has(name)) loaded.set(name, IS_TERRAIN ? forTerrain(name) : ownRequire(name));
  return loaded.get(name);
}

/** The nearest package.json that names a core decides. */
function namesTerrain(folder: string): boolean {
  const manifest = parsed<Manifest>(attempt(() => readText(join(folder, "package.json"))));
  const named = { ...manifest?.dependencies, ...manifest?.devDependencies };
  if ("cdktn" in named || "cdktf" in named || folder === dirname(folder)) return "cdktn" in named;
  return namesTerrain(dirname(folder));
}

/** If the project lacks a provider for CDK Terrain, cdktf's bindings are built on that core. They import nothing else. */
function forTerrain(name: string): unknown {
  const successor = name.replace("cdktf", "cdktn");
  if (isInstalled(successor)) return ownRequire(successor);
  const [filename, exports] = [ownRequire.resolve(name), {}];
  const run = compileFunction(readFileSync(filename, "utf8"), ["exports", "require"], { filename });
  (run as (exports: object, require: typeof corePackage) => void)(exports, corePackage);
  return exports;
}
