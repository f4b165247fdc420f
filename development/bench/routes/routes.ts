import { join } from "node:path";
import { isOnPath } from "../../../tools/terminal/find-program";
import type { Findings } from "../goal";
import { inOwnNetwork } from "../own-network";
import { type RouteFigures, routesReport } from "./routes-report";

/**
 * Measures what routes cost on a large cluster, in a network with nothing but loopback.
 *
 * @param mesosMaster the path of a real `mesos-master`, to serve the shared files instead of the simulated one
 */
export async function measureRoutes(mesosMaster?: string): Promise<Findings> {
  if (!isOnPath("haproxy")) throw new Error("routes needs haproxy on PATH; run: sudo .ci/install-tools");
  const args = mesosMaster === undefined ? [] : [mesosMaster];
  return routesReport(await inOwnNetwork<RouteFigures>(join(__dirname, "measure.ts"), args));
}
