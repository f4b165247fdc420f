import { join } from "node:path";
import { isOnPath } from "../../../client/terminal/find-program";
import type { Findings } from "../goal";
import { inOwnNetwork } from "../own-network";
import { type IsolationFigures, isolationReport } from "./isolation-report";

/** Measures what the protection of tasks costs on a large cluster, in namespaces of its own. */
export async function measureIsolation(): Promise<Findings> {
  if (process.getuid?.() !== 0) throw new Error("isolation needs root; run: sudo npm run bench -- isolation");
  const missing = ["nft", "iperf3"].find((program) => !isOnPath(program));
  if (missing !== undefined)
    throw new Error(`isolation needs ${missing} on PATH; run: sudo .ci/install-tools`);
  return isolationReport(await inOwnNetwork<IsolationFigures>(join(__dirname, "measure.ts")));
}
