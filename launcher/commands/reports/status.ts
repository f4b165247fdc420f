import type { Scale } from "../../../lib/contracts/scale-format";
import { NO_LEADER } from "../../../lib/contracts/script-lines";
import { type Attempt, attemptsIn } from "../../model/attempts";
import {
  hasCompleted,
  type Installed,
  inUse,
  leads,
  needsOf,
  readDefinition,
  readServices,
  type Service,
} from "../../model/declared";
import { followedBy, imageOf, labelOf } from "../../model/definition";
import type { MasterState } from "../../model/mesos-json";
import { readRecord, type TaskRecord } from "../../model/record";
import { groupBy, type View, viewOf } from "../../model/view";
import { type ListedMount, listedMounts } from "../../model/volume-use";
import { type Policy, readPolicy } from "../../protection/policies";
import { readRefusals } from "../../protection/refusals";
import { restOf } from "../../services/backoff";
import type { Host } from "../../system/ports";
import { type Command, Failure } from "../command";
import { leftBy } from "../owners";
import { type Absence, absenceOf, recentLackOfMemory } from "./absence";

/** A definition on this host, and what Mesos runs of the same replica. Scripts of users read these keys. */
export interface ReplicaStatus extends Partial<Absence> {
  readonly task: string;
  readonly service: string;
  /** Absent if it has none. */
  readonly application?: string;
  readonly image: string | null;
  /** `inactive` if it was stopped by hand or has completed, `failed` if Mesos has refused it. */
  readonly unit: "active" | "inactive" | "failed";
  readonly restarts: number;
  readonly state: string;
  readonly decision: string;
  /** Only present if the launcher's process does not run on this host. The three values above are then old. */
  readonly launcher_down?: true;
  /** Only of a replica with `memoryLimitMiB` that runs again: how it has run out of memory within the last hour. */
  readonly out_of_memory?: string;
  /** The damaged files that its service needs on this master, if there are any. */
  readonly damaged?: readonly string[];
  /** The stack that it has left, if no other has taken it over. */
  readonly left_by?: string;
  /** Only present if it has completed: the framework of that run. */
  readonly completed?: string;
  /** Only present if it has completed and was also stopped by hand, which `unit` cannot show. */
  readonly stopped?: true;
  /** The services and jobs in its `restartWith`, if there are any. */
  readonly restarts_with?: readonly string[];
  readonly routed?: true;
  /** Only present if its service was scaled by hand, or scales by load. */
  readonly scale?: Scale;
  /** Absent if its service is not protected. */
  readonly protection?: Policy["mode"];
  /** Only of the first replica: the undeclared connections that its service has tried within the last hour, each as a sentence. */
  readonly refused?: readonly string[];
  readonly volumes?: readonly ListedMount[];
  readonly mesos: readonly TaskStatus[];
}

export interface TaskStatus {
  readonly task: string;
  readonly framework: string;
  /** In seconds since 1970. Absent until it has started. */
  readonly started?: number;
  readonly connected: boolean;
  readonly state: string;
  /** Whether it has the definition that this host wants of the replica. */
  readonly declared: boolean;
  readonly healthy: boolean | null;
  readonly agent: string | null;
  /** Whether its agent answers. */
  readonly reachable: boolean;
  readonly address: string | null;
  /** Only if it is not as declared. */
  readonly image?: string;
  /** Whether it is declared and healthy. */
  readonly well: boolean;
}

/** Prints the tasks of this launcher as a JSON array. Without `--must-answer`, nothing seems to run if no leading master answers. */
export const status: Command = {
  usage: "[--must-answer]",
  accepts: () => true,
  async run(context, [option]) {
    const state = await context.mesos.state();
    if (state?.leader === undefined && option === "--must-answer") {
      context.printError(`${NO_LEADER}, so nobody knows what runs\n`);
      throw new Failure("");
    }
    const replicas = await statusOf(context, [...readServices(context).values()].map(inUse), state);
    context.print(`${JSON.stringify(replicas, undefined, 2)}\n`);
  },
};

/** The exit code of `systemctl is-active` for a unit that is not. */
const NOT_ACTIVE = 3;
const NO_LAUNCHER = "the launcher of the leading master does not run";

export async function statusOf(
  host: Host,
  services: readonly Service[],
  state: MasterState | undefined,
): Promise<ReplicaStatus[]> {
  const view = viewOf(state, host.clock.now());
  const tasksOf = tasksByReplica(services, state, view);
  const { code } = await host.processes.run("systemctl", ["is-active", "--quiet", "mesos-launcher.service"]);
  const isDown = code === NOT_ACTIVE;
  let asked: Map<string, Attempt[]> | undefined;
  const attempts = async () =>
    (asked ??= groupBy(attemptsIn(await host.mesos.tasks()), (attempt) => attempt.task));
  const growing = new Set(view.tasks.filter(({ mayGrow }) => mayGrow).map(({ id }) => id));
  const refusals = groupBy(readRefusals(host), ({ service }) => service);
  const replicas: ReplicaStatus[] = [];
  for (const service of services) {
    const protection = readPolicy(host, service.name)?.mode;
    for (const task of service.installed) {
      const record = readRecord(host, task.id);
      // Mesos lists a task until its end is acknowledged.
      const mesos = (tasksOf.get(task.replica) ?? []).filter(
        ({ framework }) => framework !== task.completion?.framework,
      );
      let absence: Absence | undefined;
      if (view.leader !== undefined && mesos.length === 0 && !service.isPaused && !hasCompleted(task)) {
        const resources = needsOf(host, task);
        const restSec = restOf(record, host.clock.now(), host.periods);
        absence = absenceOf({ ...task, resources }, record, restSec, await attempts(), view.agents);
        if (isDown && leads(host, view)) absence = { ...absence, why: NO_LAUNCHER };
      }
      replicas.push({
        ...knownHere(host, service, task, record, mesos),
        launcher_down: isDown || undefined,
        out_of_memory: growing.has(task.id)
          ? recentLackOfMemory((await attempts()).get(task.id) ?? [], host.clock.now())
          : undefined,
        protection,
        refused:
          task === service.installed[0] ? refusals.get(service.name)?.map(({ text }) => text) : undefined,
        mesos,
        ...absence,
      });
    }
  }
  return replicas;
}

function knownHere(
  host: Host,
  service: Service,
  task: Installed,
  record: TaskRecord,
  mesos: readonly TaskStatus[],
): Omit<ReplicaStatus, "mesos"> {
  const definition = readDefinition(host, task.id);
  const isComplete = hasCompleted(task) && mesos.length === 0;
  const followed = followedBy(definition);
  return {
    task: task.id,
    service: service.name,
    application: labelOf(definition, "names")?.split(" ")[0],
    image: imageOf(definition) ?? null,
    unit: service.isPaused || isComplete ? "inactive" : record.isGivenUp ? "failed" : "active",
    restarts: Math.max(0, record.tries - 1),
    // The record has none if this launcher did not start the task.
    state: isComplete
      ? "TASK_FINISHED"
      : record.state || (mesos.find((one) => one.task === task.id)?.state ?? ""),
    decision: record.decision,
    damaged: service.damaged.length > 0 ? service.damaged : undefined,
    left_by: leftBy(host, service.name),
    completed: isComplete ? task.completion?.framework : undefined,
    stopped: (isComplete && service.isPaused) || undefined,
    restarts_with: followed.length > 0 ? followed : undefined,
    routed: task.isRouted,
    scale: service.scale,
    volumes: listedMounts(definition),
  };
}

function tasksByReplica(
  services: readonly Service[],
  state: MasterState | undefined,
  view: View,
): Map<string, TaskStatus[]> {
  const hashes = new Map(
    services.flatMap(({ wanted }) => wanted).map(({ replica, hash }) => [replica, hash]),
  );
  const agents = new Map(view.agents.map((agent) => [agent.id, agent]));
  const frameworks = new Map(state?.frameworks?.map((framework) => [framework.id, framework]));
  const tasks = view.tasks.flatMap((task): TaskStatus[] => {
    const framework = frameworks.get(task.framework);
    const json = framework?.tasks?.find(({ id }) => id === task.id);
    // Mesos does not know whether an unreachable task runs anywhere.
    if (framework === undefined || json === undefined || task.isFill) return [];
    const declared = (hashes.get(task.replica) ?? task.hash) === task.hash;
    const agent = agents.get(task.agent);
    const seen = {
      task: task.id,
      framework: task.framework,
      started: Math.floor(task.startedAt) || undefined,
      connected: framework.connected,
      state: task.state,
      declared,
      healthy: task.checkPassed ?? null,
      agent: agent?.hostname ?? null,
      reachable: agent?.isReachable ?? true,
      address: task.address ?? null,
      image: declared ? undefined : json.container?.mesos?.image?.docker?.name,
      well: declared && task.isHealthy,
    };
    return [seen];
  });
  return groupBy(tasks, ({ task }) => task.replace(/-\d{14}$/, ""));
}
