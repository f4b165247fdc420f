import { stoppedRemark } from "../../../machines/protocol/requests/operations";
import { healthOf, newestDefinitions, replicaTable, stateWord } from "../../../client/cluster/replica-table";
import {
  hasCompleted,
  isHealthy,
  isStopped,
  replicaName,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import { COMMAND } from "../../../client/terminal/print";
import { plural } from "../../../lib/contracts/plural";
import { commitLines } from "./commits";

/** The parts of `status` that are not about replicas. */
interface OtherFindings {
  readonly remarks?: readonly string[];
  /** The lines of each further table. */
  readonly tables?: readonly (readonly string[])[];
  /** Health checks may miss a fault of a volume or a disk, and the last line must not read as a success then. */
  readonly hasStorageFault?: boolean;
}

/** A canary may take an hour, so a replica is in order meanwhile with a healthy task of either version. */
export function isInOrder(replica: ReplicaStatus): boolean {
  return (
    isHealthy(replica) || (replica.canary !== undefined && replica.mesos.map(healthOf).includes("healthy"))
  );
}

/**
 * The table of all replicas, with remarks below it. The last line has the number of healthy replicas.
 *
 * @param definitions as a master reports them: during an update, a replica has several, and the newest counts
 */
export function statusLines(
  definitions: readonly ReplicaStatus[],
  { remarks: others = [], tables = [], hasStorageFault = false }: OtherFindings = {},
): string[] {
  const replicas = newestDefinitions(definitions);
  const unhealthy = replicas.filter(
    (one) => !isHealthy(one) && !isStopped(one) && !one.mesos.map(healthOf).includes("healthy"),
  ).length;
  const lastLine =
    `${replicas.filter(isInOrder).length} of ${plural(replicas.length, "replica is", "replicas are")} healthy` +
    (unhealthy > 0 ? `, ${unhealthy} unhealthy` : "") +
    (hasStorageFault ? "; a volume or a disk has a fault, see above" : "");
  const remarks = [
    ...commitLines(replicas),
    ...absenceLines(replicas),
    ...new Set(
      replicas.flatMap(({ service, stopped_for: cause }) => (cause ? stoppedRemark(service, cause) : [])),
    ),
    ...unservedLines(replicas),
    ...new Set(replicas.flatMap(({ service, canary }) => (canary ? `${service}: ${canary}` : []))),
    ...rollbackLines(replicas),
    ...memoryLines(replicas),
    ...unreachableLines(replicas),
    ...others,
  ];
  const parts = [replicaTable(replicas), ...tables, remarks].filter((lines) => lines.length > 0);
  return [...parts.flatMap((lines) => [...lines, ""]), lastLine];
}

/** Why replicas run nowhere: a line for each reason. The last state is here, because the table would get wider than 80 columns. */
function absenceLines(replicas: readonly ReplicaStatus[]): string[] {
  const names = new Map<string, string[]>();
  for (const replica of replicas) {
    if (replica.mesos.length > 0 || isStopped(replica) || hasCompleted(replica)) continue;
    const why = replica.why || `to see why, run: npx ${COMMAND} logs SERVICE`;
    const lastState = stateWord(replica.last_state ?? replica.state);
    const name = `${replicaName(replica)} (${lastState ? `last state: ${lastState}` : "never started"})`;
    names.set(why, [...(names.get(why) ?? []), name]);
  }
  return [...names].map(([why, absent]) => `${absent.join(", ")}: ${why}`);
}

/** Replicas that have completed, although requests are meant to reach them. */
function unservedLines(replicas: readonly ReplicaStatus[]): string[] {
  return replicas
    .filter((replica) => hasCompleted(replica) && replica.routed)
    .map(
      (replica) =>
        `${replicaName(replica)} has exited with 0, and serves no requests; to run it again: npx ${COMMAND} restart ${replica.service}`,
    );
}

/** Services whose last update has failed, perhaps after its deploy had ended: a line for each cause. */
function rollbackLines(replicas: readonly ReplicaStatus[]): string[] {
  return [...new Set(replicas.flatMap(({ rolled_back: cause }) => cause ?? []))].map((cause) => {
    const services = new Set(replicas.filter((one) => one.rolled_back === cause).map((one) => one.service));
    return `${[...services].join(", ")}: back at the previous version, because ${cause}; see: npx ${COMMAND} events`;
  });
}

/** Replicas that run again after they have run out of memory. */
function memoryLines(replicas: readonly ReplicaStatus[]): string[] {
  return replicas
    .filter(({ out_of_memory: why }) => why !== undefined)
    .map((replica) => `${replicaName(replica)} has restarted within the last hour: ${replica.out_of_memory}`);
}

/** Agents that do not answer Mesos. */
function unreachableLines(replicas: readonly ReplicaStatus[]): string[] {
  const silent = replicas.flatMap(({ mesos }) => mesos.filter(({ reachable }) => reachable === false));
  const tasks = replicas.some(({ volumes }) => volumes) ? "tasks without volumes" : "tasks";
  return [...new Set(silent.map(({ agent }) => agent))]
    .sort()
    .map(
      (agent) => `${agent} does not answer; if it stays away, its ${tasks} start elsewhere in about a minute`,
    );
}

/** Number of services that the line names in each group. */
const MOST_NAMES = 8;

/** A line on the protection of the services, unless none has any, and one for each connection that was refused. */
export function protectionRemarks(replicas: readonly ReplicaStatus[]): string[] {
  const modes = new Map(replicas.map(({ service, protection }) => [service, protection]));
  const having = (mode?: string) => [...modes.keys()].filter((name) => modes.get(name) === mode).sort();
  const parts = [
    `protected services: ${having("enforce").length} of ${modes.size}`,
    ...named("only reporting", having("report")),
    ...named("not protected", having(undefined)),
  ];
  return [
    ...(having(undefined).length === modes.size ? [] : [parts.join("; ")]),
    ...replicas.flatMap(({ refused = [] }) => refused),
  ];
}

function named(heading: string, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const rest = names.length > MOST_NAMES ? ` and ${names.length - MOST_NAMES} more (see --json)` : "";
  return [`${heading}: ${names.slice(0, MOST_NAMES).join(", ")}${rest}`];
}
