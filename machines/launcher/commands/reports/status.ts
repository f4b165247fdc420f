import type { LiveTask } from "../../../../lib/contracts/release-format";
import type { ReplicaStatus, TaskStatus } from "../../../protocol/requests/status";
import { imageOf } from "../../../runtime/model/definition";
import type { MasterState } from "../../../runtime/model/mesos-json";
import { NO_LEADER, type View, viewOf } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { type Handler, Refusal } from "../../api/handler";
import { blockingCanary } from "../../canary/record";
import { outcomeText } from "../../canary/text";
import { decisionText, isStandby } from "../../model/decision";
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
import { readRecord, type TaskRecord } from "../../model/record";
import { listedMounts } from "../../model/volume-use";
import { readPolicy } from "../../protection/policies";
import { readRefusals } from "../../protection/refusals";
import { readLive } from "../../releases/history-file";
import { restOf } from "../../services/backoff";
import { rollbackCause } from "../../updates/service";
import type { Command } from "../command";
import { leftBy } from "../owners";
import { type Absence, absenceOf, recentLackOfMemory } from "./absence";

export const statusRequest: Handler<"status"> = {
  async run(context, { mustAnswer }) {
    const state = await context.mesos.state();
    if (state?.leader === undefined && mustAnswer)
      throw new Refusal("no-leader", `${NO_LEADER}, so nobody knows what runs`);
    return statusOf(context, [...readServices(context).values()].map(inUse), state);
  },
};

/** Prints the response to that request, for people and their scripts. */
export const status: Command = {
  usage: "[--must-answer]",
  accepts: () => true,
  async run(context, [option]) {
    const replicas = await statusRequest.run(context, { mustAnswer: option === "--must-answer" }, () => {});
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
  let cached: Map<string, Attempt[]> | undefined;
  const attempts = async () =>
    (cached ??= Map.groupBy(attemptsIn(await host.mesos.tasks()), (attempt) => attempt.task));
  const growing = new Set(view.tasks.filter(({ mayGrow }) => mayGrow).map(({ id }) => id));
  const refusals = Map.groupBy(readRefusals(host), ({ service }) => service);
  const released = new Map(readLive(host)?.tasks.map((task) => [task.name, task]));
  const replicas: ReplicaStatus[] = [];
  for (const service of services) {
    const [protection, cause] = [readPolicy(host, service.name)?.mode, rollbackCause(host, service)];
    const canary = blockingCanary(host, service);
    for (const task of service.installed) {
      const record = readRecord(host, task.id);
      // Mesos lists a task until its end is acknowledged.
      const mesos = (tasksOf.get(task.replica) ?? []).filter(
        ({ framework }) => framework !== task.completion?.framework,
      );
      let absence: Absence | undefined;
      if (view.leader !== undefined && mesos.length === 0 && !service.isStopped && !hasCompleted(task)) {
        const resources = needsOf(host, task);
        const restSec = restOf(record, host.clock.now(), host.periods);
        absence = absenceOf({ ...task, resources }, record, restSec, await attempts(), view.agents);
        if (isDown && leads(host, view)) absence = { ...absence, why: NO_LAUNCHER };
      }
      replicas.push({
        ...knownHere(host, service, task, record, mesos),
        release: releaseOf(task, released.get(service.name)),
        launcher_down: isDown || undefined,
        out_of_memory: growing.has(task.id)
          ? recentLackOfMemory((await attempts()).get(task.id) ?? [], host.clock.now())
          : undefined,
        protection,
        rolled_back: cause,
        canary: canary && outcomeText(canary),
        refused:
          task === service.installed[0] ? refusals.get(service.name)?.map(({ text }) => text) : undefined,
        mesos,
        ...absence,
      });
    }
  }
  return replicas;
}

/** A record of another version would name the wrong commit. */
function releaseOf({ hash }: Installed, live: LiveTask | undefined): ReplicaStatus["release"] {
  if (live?.hash !== hash) return undefined;
  const { time, action, person, commit, project } = live;
  return { time, action, person, commit, project };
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
  const followed = Object.keys(definition?.spec?.follows ?? {});
  return {
    task: task.id,
    service: service.name,
    application: definition?.spec?.application,
    image: imageOf(definition) ?? null,
    unit: service.isStopped || isComplete ? "inactive" : record.isGivenUp ? "failed" : "active",
    restarts: Math.max(0, record.tries - 1),
    // The record has none if this launcher did not start the task.
    state: isComplete
      ? "TASK_FINISHED"
      : record.state || (mesos.find((one) => one.task === task.id)?.state ?? ""),
    decision: decisionText(record.decision),
    is_standby: isStandby(record.decision) || undefined,
    damaged: service.damaged.length > 0 ? service.damaged : undefined,
    left_by: leftBy(host, service.name),
    completed: isComplete ? task.completion?.framework : undefined,
    stopped: (isComplete && service.isStopped) || undefined,
    stopped_for: service.stoppedFor,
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
      agent: agent?.hostname ?? task.agent,
      reachable: agent?.isReachable ?? true,
      address: task.address ?? null,
      image: declared ? undefined : json.container?.mesos?.image?.docker?.name,
      well: declared && task.isHealthy,
    };
    return [seen];
  });
  return Map.groupBy(tasks, ({ task = "" }) => task.replace(/-\d{14}$/, ""));
}
