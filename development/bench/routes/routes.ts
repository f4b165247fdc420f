import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { isOnPath } from "../../../tools/terminal/find-program";
import type { Findings } from "../goal";
import { type RouteFigures, routesReport } from "./routes-report";

/**
 * Measures what routes cost on a large cluster, in a network with nothing but loopback.
 *
 * @param mesosMaster the path of a real `mesos-master`, to serve the shared files instead of the simulated one
 */
export async function measureRoutes(mesosMaster?: string): Promise<Findings> {
  if (!isOnPath("haproxy")) throw new Error("routes needs haproxy on PATH; run: sudo .ci/install-tools");
  const folder = mkdtempSync(join(tmpdir(), "bench-routes-"));
  const user = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  const measure = [process.execPath, ...process.execArgv, join(__dirname, "measure.ts"), folder];
  try {
    const { stdout, stderr } = await promisify(execFile)("unshare", [
      ...[...user, "--net", "--pid", "--mount-proc", "--kill-child"],
      ...["sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...measure],
      ...(mesosMaster === undefined ? [] : [mesosMaster]),
    ]);
    process.stderr.write(stderr);
    return routesReport(JSON.parse(stdout) as RouteFigures);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
