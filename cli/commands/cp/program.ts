import { join } from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { findOrigin } from "../../new-project/packages";

/** The bundle of a folder of `machines/agent` that a command sends to agents. It comes with the library. */
export function agentProgramFile(name: "copy" | "stored-data" | "request-log"): string {
  const { library } = findOrigin();
  const bundler = join(library, "machines/bundle.js");
  const built = exists(bundler)
    ? (require(bundler) as { builtFolder(): string }).builtFolder()
    : join(library, "machines/bundles");
  return join(built, `sessions/${name}.js`);
}
