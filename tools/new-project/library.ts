import { createRequire } from "node:module";
import * as path from "node:path";
import { findOrigin } from "./packages";

/**
 * Loads a module as the library that belongs to these tools would, such as `./lib/guard/costs`.
 *
 * @throws Error if the library is not installed
 */
export function fromLibrary(module: string): unknown {
  const { library, isClone } = findOrigin();
  // When it runs outside the clone, tsx would take prices.json for prices.ts.
  const extension = isClone && module.startsWith("./") ? ".ts" : "";
  return createRequire(path.join(library, "package.json"))(module + extension);
}
