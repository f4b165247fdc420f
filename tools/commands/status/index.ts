import { setTimeout as sleep } from "node:timers/promises";
import { COMMAND } from "../../terminal/command-name";
import { onMaster } from "../../cluster-client/ssh/run";
import { askCopies, type CopyStatus, isWell } from "../../cluster-client/replicas";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { askJobs, isJobWell, jobRemarks, jobTable } from "../../cluster-client/jobs";
import { launcherRemarks, machineRemarks } from "./machine-problems";
import { askUsage, usageLines } from "./usage";
import { rebootRemarks } from "../../cluster-client/machines/night-reboots";
import { askRouters, routeRemarks, type RouteState, routeStates, routeTable } from "../../cluster-client/routes";
import { statusLines } from "./status-table";
import { askVolumes, type SeenVolume, volumeRemarks, volumeTable } from "../../cluster-client/volumes/volume-states";

/** Options of the `status` command. */
export interface StatusOptions {
  readonly json?: boolean;
  readonly watch?: boolean;
  /** Prints only the jobs. */
  readonly jobs?: boolean;
  /** Prints only the CPUs and memory that each copy uses. */
  readonly usage?: boolean;
}

/** Interval between updates with `--watch`, in milliseconds. */
const WATCH_MS = 2_000;

/** Lines to print, and whether all in them is as it should be. */
interface Report {
  readonly lines: readonly string[];
  readonly well: boolean;
}

/** Prints the status of all copies and jobs. The exit code is 0 if all copies are healthy and no job has failed or is late, otherwise 1. */
export async function status(cluster: DeployedCluster, options: StatusOptions): Promise<void> {
  const { json, watch, jobs, usage } = options;
  const report = jobs === true ? jobReport : usage === true ? usageReport : fullReport;
  const tell = async () => {
    const { lines, well } = await report(cluster, json === true);
    process.stdout.write(`${lines.join("\n")}\n`);
    process.exitCode = well ? 0 : 1;
  };
  await tell();
  while (watch === true) {
    await sleep(WATCH_MS);
    try {
      await tell();
    } catch (error) {
      // a master that boots or is replaced will answer again
      process.stderr.write(`${COMMAND}: ${(error as Error).message}\n`);
    }
  }
}

async function fullReport(cluster: DeployedCluster, json: boolean): Promise<Report> {
  const copies = askCopies(cluster);
  const [volumes, routers, { jobs }, machines, reboots] = await Promise.all([
    askVolumes(cluster),
    askRouters(cluster, copies),
    askJobs(cluster),
    json ? [] : machineRemarks(cluster),
    json ? [] : rebootRemarks(cluster),
  ]);
  const routes = routeStates(routers);
  const remarks = [
    ...machines,
    ...launcherRemarks(copies, machines),
    ...volumeRemarks(volumes),
    ...routeRemarks(routers),
    ...jobRemarks(jobs),
    ...reboots,
    ...outdatedLines(cluster),
  ];
  return {
    lines: json
      ? [JSON.stringify(copies.map((copy) => withStates(copy, volumes, routes)))]
      : statusLines(copies, remarks, volumeTable(volumes), routeTable(routes), jobTable(jobs)),
    well: copies.length + jobs.length > 0 && copies.every(isWell) && jobs.every(isJobWell),
  };
}

async function jobReport(cluster: DeployedCluster, json: boolean): Promise<Report> {
  const { jobs } = await askJobs(cluster);
  // fails with the reason if no master answers
  if (jobs.length === 0) onMaster(cluster, "true");
  const lines = jobs.length === 0 ? ["the cluster has no jobs"] : [...jobTable(jobs), ...jobRemarks(jobs)];
  return { lines: json ? [JSON.stringify(jobs)] : lines, well: jobs.every(isJobWell) };
}

async function usageReport(cluster: DeployedCluster, json: boolean): Promise<Report> {
  const copies = askCopies(cluster);
  const usages = await askUsage(cluster, copies);
  return { lines: json ? [JSON.stringify(usages)] : usageLines(usages), well: copies.every(isWell) };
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
  return [`${machines}; for the reasons, run: npx ${COMMAND} renew --dry-run`];
}
