import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName, nameInTag } from "../../../client/cluster/machine-names";
import { environmentRemarks } from "../../../client/cluster/environment-scope";
import { queryJobs, isJobHealthy, jobRemarks, jobTable } from "../../../client/cluster/jobs";
import { requestAny } from "../../../client/cluster/launcher";
import { leftRemarks } from "../../../client/cluster/left-tasks";
import { rebootRemarks } from "../../../client/cluster/machines/night-reboots";
import { withAgentNames } from "../../../client/cluster/nodes";
import {
  queryAllReplicas,
  queryReplicas,
  inScope,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import { type PortState, portStates, portTable } from "../../../client/cluster/published-ports";
import {
  queryRouters,
  routeRemarks,
  type RouteState,
  routeStates,
  routeTable,
} from "../../../client/cluster/routes";
import { scaleRemarks } from "../../../client/cluster/scales";
import { queryRules, ruleRemarks } from "../../../client/cluster/traffic-rules";
import { portKey } from "../../../lib/contracts/router";
import { servicesOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import { storageFaults } from "../../../client/cluster/volumes/storage-faults";
import {
  queryVolumes,
  type SeenVolume,
  volumeRemarks,
  volumeTable,
} from "../../../client/cluster/volumes/volume-states";
import { clusterHelp } from "../../command-line/help";
import { migrationAdvice, refuseWhileHalted } from "../../migration";
import { COMMAND, printReport, type Report, warn } from "../../../client/terminal/print";
import { explained, machineRemarks } from "./machine-problems";
import { isInOrder, protectionRemarks, statusLines } from "./status-table";
import { fetchUsage, usageLines } from "./usage";

interface StatusOptions {
  readonly json?: boolean;
  readonly watch?: boolean;
  /** Prints only the jobs. */
  readonly jobs?: boolean;
  /** Prints only the CPUs and memory that each replica uses. */
  readonly usage?: boolean;
}

/** Interval between updates with `--watch`, in milliseconds. */
const WATCH_MS = 2_000;

const JSON_HELP = `
A replica is "other (running)" if it runs another version than the last deploy,
and "unreachable" if its agent does not answer. A volume's "used" measures its
whole file system; the command volumes shows the size of each. The machines that
are checked are the masters, the first 20 agents, and all agents with volumes.

If any service is protected, a line below the tables names those that are not.
Each refused connection gets a line with its fix, within about a minute.

--json prints an array with these fields for each replica:
  task, service, application, image, restarts
  release          what has brought its version: time, action, person, commit
                   and project, as in releases --json
  unit             active, inactive (stopped) or failed (Mesos refuses it)
  stopped_for      the kind and person of the operation that has stopped it
  state            last state that the launcher saw
  launcher_down    true if the launcher does not run on the master that answers
  damaged          the damaged files that its service needs on that master
  canary           the figures so far, while its service has a canary
  rolled_back      the cause, if its last update was rolled back
  left_by          the stack that it has left, if no other has taken it over
  mesos            its tasks, each with framework, state, declared, healthy,
                   started, agent, reachable, address, and well (true if all is
                   in order)
  last_state, why  if it runs nowhere: how it ended, and the reason
  lacks_room       true if it waits because no agent has capacity for it
  protection       enforce or report; absent if its service is not protected
  refused          of a service's first replica: the undeclared connections that
                   the service has tried in the last hour, each with its fix
  routes           its routes, with their responses and times, and their guards
                   hasPassword, hasRateLimit and cidrs
  traffic          its maintenance and the blocks, as in traffic --json
  published_ports  each with port, protocol, taskPort, cidrs, and copies (the
                   number of replicas that get new connections)
  volumes          each with name, path, subPath, state (ok, no-disk, no-data,
                   no-answer or unknown), used_bytes, free_bytes, backup (none,
                   ok or failed) and backup_time

With --jobs, it has these for each job:
  job, schedule, timeZone, next, failed, late, protection, refused, left_by
  waits            why a run does not start
  succeeded        end of its last success
  last             its last run: task, state, began, ended, seconds, exitCode
                   and message

Times are in seconds since 1970.`;

export const command: Command = new Command("status")
  .description(
    "Show the state, health, agent, address, restarts and image of each replica of each service, and the volumes, routes and jobs.",
  )
  .option("--json", "print JSON, for programs")
  .option("--jobs", "show only the jobs; JSON has them only with this option")
  .addOption(
    new Option("--usage", "show the CPUs and memory that each replica uses, beside its limits").conflicts(
      "jobs",
    ),
  )
  .option("--watch", "repeat it every 2 seconds until Ctrl-C")
  .addHelpText("after", JSON_HELP)
  .addHelpText(
    "after",
    clusterHelp(
      "all replicas are healthy, and no job has failed or is late",
      "one is unhealthy, outdated or stopped, also on purpose; a job has failed\n     or is late; a volume has lost its data; a disk is full; or nothing runs",
    ),
  )
  .action(async (options: StatusOptions) => status(await cluster(), options));

/** Prints the status of all replicas and jobs. The exit code is 1 if anything cannot work or has lost its data. */
async function status(cluster: DeployedCluster, options: StatusOptions): Promise<void> {
  const { json = false, watch, jobs, usage } = options;
  const report = jobs === true ? jobReport : usage === true ? usageReport : fullReport;
  const show = () =>
    report(cluster, json).then(printReport, async (error: Error) => {
      throw await explained(cluster, error);
    });
  await refuseWhileHalted(cluster);
  if (cluster.migration) warn(migrationAdvice(cluster));
  await show();
  while (watch === true) {
    await sleep(WATCH_MS);
    // a master that boots or is replaced will answer again
    await show().catch(({ message }: Error) => warn(message));
  }
}

async function fullReport(cluster: DeployedCluster, json: boolean): Promise<Report> {
  const all = await queryAllReplicas(cluster);
  const replicas = inScope(cluster, all);
  const [volumes, faults, routers, { jobs }, machines, reboots, rules] = await Promise.all([
    queryVolumes(cluster),
    storageFaults(cluster, replicas),
    queryRouters(cluster, replicas),
    queryJobs(cluster),
    json ? [] : machineRemarks(cluster, replicas),
    json ? [] : rebootRemarks(cluster),
    currentRules(cluster, replicas),
  ]);
  if (json) faults.forEach((fault) => warn(fault));
  const named = volumes.map((volume) => ({ ...volume, agent: machineName(cluster, volume.agent) }));
  const [routes, ports] = [routeStates(routers), portStates(routers)];
  const isAllHealthy =
    replicas.length + jobs.length > 0 && replicas.every(isInOrder) && jobs.every(isJobHealthy);
  const remarks = [
    ...faults,
    ...machines,
    ...leftRemarks([...replicas, ...jobs]),
    ...scaleRemarks(replicas),
    ...protectionRemarks(replicas),
    ...volumeRemarks(named),
    ...routeRemarks(cluster, routers),
    ...ruleRemarks(rules),
    ...jobRemarks(cluster, jobs),
    ...reboots,
    ...outdatedLines(cluster),
    ...environmentRemarks(cluster, all),
  ];
  return {
    lines: json
      ? [JSON.stringify(replicas.map((replica) => withStates(replica, volumes, routes, ports, rules)))]
      : statusLines(withAgentNames(cluster, replicas), {
          remarks,
          tables: [volumeTable(named), routeTable(routes), portTable(ports), jobTable(jobs)],
          hasStorageFault: faults.length > 0,
        }),
    ok: isAllHealthy && faults.length === 0,
  };
}

/** Rules only add remarks, so the status does without them if no master lists them. */
async function currentRules(
  cluster: DeployedCluster,
  replicas: readonly ReplicaStatus[],
): Promise<readonly TrafficRule[]> {
  if (!replicas.some(({ routed }) => routed)) return [];
  return (await queryRules(cluster).catch(() => undefined))?.current ?? [];
}

async function jobReport(cluster: DeployedCluster, json: boolean): Promise<Report> {
  const { jobs, isUnknown } = await queryJobs(cluster);
  // fails with the reason
  if (isUnknown) await requestAny(cluster, "jobs", {});
  const lines =
    jobs.length === 0
      ? ["the cluster has no jobs"]
      : [...jobTable(jobs), ...jobRemarks(cluster, jobs), ...leftRemarks(jobs)];
  return { lines: json ? [JSON.stringify(jobs)] : lines, ok: jobs.every(isJobHealthy) };
}

async function usageReport(cluster: DeployedCluster, json: boolean): Promise<Report> {
  const replicas = await queryReplicas(cluster);
  const usages = await fetchUsage(cluster, replicas);
  return {
    lines: json ? [JSON.stringify(usages)] : usageLines(usages),
    ok: replicas.every(isInOrder),
  };
}

function withStates(
  replica: ReplicaStatus,
  seen: readonly SeenVolume[],
  routes: readonly RouteState[],
  ports: readonly PortState[],
  rules: readonly TrafficRule[],
): object {
  const served = routes.filter(({ task }) => task === replica.service);
  const published = ports.filter(({ task }) => task === replica.service);
  const entrances = [...served.map(({ route }) => route), ...published.map(portKey)];
  const own = rules.filter((rule) =>
    rule.kind === "block"
      ? replica.routed
      : servicesOf(rule).includes(replica.service) || entrances.some((one) => rule.entrances?.includes(one)),
  );
  const volumes = replica.volumes?.map((one) => ({
    ...one,
    ...seen.find(({ name }) => name === one.name)?.seen,
  }));
  return {
    ...replica,
    volumes,
    routes: replica.routed && served,
    traffic: own.length > 0 ? own : undefined,
    published_ports: published.length > 0 ? published : undefined,
  };
}

function outdatedLines({ name, outdated, migration }: DeployedCluster): string[] {
  if (outdated.length === 0 || migration) return [];
  const machines = `${outdated.map((tag) => nameInTag(name, tag)).join(", ")} ${outdated.length === 1 ? "is" : "are"} out of date`;
  return [`${machines}; for the reasons, run: npx ${COMMAND} renew --dry-run`];
}
