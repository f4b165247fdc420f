/**
 * Chooses between cdktf and its successor CDK Terrain. In the npm package, all imports of cdktf and its providers lead here: see
 * `cli/new-project/core-imports.ts`. So this file must not import them itself.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { succeeds } from "../contracts/attempt";

const ownRequire = createRequire(__filename);

/** Whether the project is written for CDK Terrain. The package `cdktn` does not show that, because its CLI brings it along. */
export const IS_TERRAIN = succeeds(() => ownRequire.resolve("@cdktn/provider-aws/package.json"));

const nullBindings = new Map<string, object>();

/** Loads a module of cdktf or of its providers, or the same module for CDK Terrain. */
export function corePackage(name: string): unknown {
  if (!IS_TERRAIN) return ownRequire(name);
  if (!name.startsWith("@cdktf/provider-null/")) return ownRequire(name.replace("cdktf", "cdktn"));
  if (!nullBindings.has(name)) nullBindings.set(name, onTerrain(name));
  return nullBindings.get(name);
}

/** Builds a class of cdktf's bindings on CDK Terrain, so that a project needs no second provider. */
function onTerrain(name: string): object {
  const [filename, exports] = [ownRequire.resolve(name), {}];
  const run = compileFunction(readFileSync(filename, "utf8"), ["exports", "require"], { filename });
  (run as (exports: object, require: typeof corePackage) => void)(exports, corePackage);
  return exports;
}
