import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Copy from "../../../machines/agent/copy/main";
import { findOrigin } from "../../new-project/packages";

const require = createRequire(__filename);

/** Loads the bundle of `machines/agent/copy`, which comes with the library. `program` is its text. */
export function loadProgram(): typeof Copy & { readonly program: Buffer } {
  const { library } = findOrigin();
  const bundler = join(library, "machines/bundle.js");
  const built = existsSync(bundler)
    ? (require(bundler) as { builtFolder(): string }).builtFolder()
    : join(library, "lib");
  const file = join(built, "machine/upload-bundle/copy.js");
  return { ...(require(file) as typeof Copy), program: readFileSync(file) };
}
