import { createRequire } from "node:module";
import * as path from "node:path";
import { findOrigin } from "./packages";

/** Loads a module as the library that belongs to these tools would, such as `./lib/guard/costs`. */
export function fromLibrary(module: string): unknown {
  return createRequire(path.join(findOrigin().library, "package.json"))(module);
}
