import { setTimeout as sleep } from "node:timers/promises";
import { askCopies, type CopyStatus, isWell } from "./copies";
import type { DeployedCluster } from "./deployed-cluster";
import { askRouters, routeRemarks, type RouteState, routeStates, routeTable } from "./route-states";
import { statusLines } from "./status-table";
import { askVolumes, type SeenVolume, volumeRemarks, volumeTable } from "./volumes/volume-states";

/** Options of the `status` command. */
export interface StatusOptions {
  readonly json?: boolean;
  readonly watch?: boolean;
}

/** Interval between updates with `--watch`, in milliseconds. */
const WATCH_MS = 2_000;

/** Prints the status of all copies. The exit code is 0 if all are healthy, otherwise 1. */
export async function status(cluster: DeployedCluster, { json, watch }: StatusOptions): Promise<void> {
  const tell = async (copies: readonly CopyStatus[]) => {
    const [volumes, routers] = await Promise.all([askVolumes(cluster), askRouters(cluster, copies)]);
    const routes = routeStates(routers);
    const remarks = [...volumeRemarks(volumes), ...routeRemarks(routers), ...outdatedLines(cluster)];
    const lines =
      json === true
        ? [JSON.stringify(copies.map((copy) => withStates(copy, volumes, routes)))]
        : statusLines(copies, remarks, volumeTable(volumes), routeTable(routes));
    process.stdout.write(`${lines.join("\n")}\n`);
    process.exitCode = copies.length > 0 && copies.every(isWell) ? 0 : 1;
  };
  await tell(askCopies(cluster));
  while (watch === true) {
    await sleep(WATCH_MS);
    try {
      await tell(askCopies(cluster));
    } catch (error) {
      // a master that boots or is replaced will answer again
      process.stderr.write(`sock-shop: ${(error as Error).message}\n`);
    }
  }
}

function withStates(copy: CopyStatus, seen: readonly SeenVolume[], routes: readonly RouteState[]): object {
  const volumes = copy.volumes?.map((one) => ({
    ...one,
    ...seen.find(({ name }) => name === one.name)?.seen,
  }));
  return { ...copy, volumes, routes: copy.routed && routes.filter(({ task }) => task === copy.service) };
}

function outdatedLines({ outdated }: DeployedCluster): string[] {
  if (outdated.length === 0) return [];
  const machines = `${outdated.join(", ")} ${outdated.length === 1 ? "is" : "are"} out of date`;
  return [`${machines}; for the reasons, run: npx sock-shop renew --dry-run`];
}
