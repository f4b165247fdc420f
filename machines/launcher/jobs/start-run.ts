import { stoppedText } from "../../protocol/requests/operations";
import { labelOf, type TaskInfo } from "../../runtime/model/definition";
import { fillId, type TaskId } from "../../runtime/model/ids";
import type { View } from "../../runtime/model/view";
import type { Launcher, LaunchRequest, LaunchResult } from "../daemon/controller";
import { areJobsSuspended } from "../hand-over/files";
import { amendmentFile } from "../model/amendment";
import { damageText, isDamaged } from "../model/damage";
import { hasCapacity } from "../model/capacity";
import { readVolumeUse, type VolumeUse } from "../model/volume-use";
import { withImageTags } from "../pins/backup-tags";
import { pinned } from "../pins/pins";
import { withStoredSecrets } from "../services/preparation";
import { fillDefinition, forAgent, volumeRefusal, withMounts } from "../services/volume-mounts";
import { notEnded, volumesBlocker } from "../services/volumes";
import { readStop } from "../model/stop";
import { isStopped, jobFile, readJobDefinition } from "./job-files";

export type Start = Pick<LaunchRequest, "task" | "leader" | "isStillWanted" | "line">;

export type Outcome =
  | { readonly kind: "submitted"; readonly framework: string; readonly agent: string; readonly hash: string }
  | { readonly kind: "cancelled" }
  | { readonly kind: "refused"; readonly why: string };

const NO_CAPACITY = "no agent has capacity for it";

/**
 * Starts one run. Only the leader whose agents were asked gets it: if this machine is paused and another leader starts the run meanwhile,
 * this one cannot start it a second time.
 */
export async function startRun(launcher: Launcher, start: Start): Promise<Outcome> {
  const { host } = launcher;
  const { id, service } = start.task;
  const installed = readJobDefinition(host, service);
  if (installed === undefined) return refused(damageText(jobFile(host, service, "json")));
  const damaged = [jobFile(host, service, "job"), amendmentFile(host, service)].find((one) =>
    isDamaged(host, one),
  );
  if (damaged !== undefined) return refused(damageText(damaged));
  const stop = readStop(host, jobFile(host, service, "stopped"));
  if (stop) return refused(`it is ${stoppedText(stop.cause)}; if it stays so, run the job by hand`);
  if (areJobsSuspended(host)) return refused("the master is about to be replaced");
  const current = withImageTags(host, service, pinned(host, service, installed, launcher.view));
  const definition = { ...current, task_id: { value: id } };
  if ((definition.container?.volumes ?? []).length === 0)
    return (await checkCapacity(launcher, definition)) ?? launchRun(launcher, start, definition);
  const use = readVolumeUse(host, service, definition);
  const rival = launcher.claims.rivalOf(start.task, use);
  if (rival !== undefined) return refused(notEnded(rival));
  const placed = forAgent(definition, use);
  return launcher.claims.during(
    start.task,
    use,
    async () =>
      (await prepareVolumes(launcher, start, placed, use)) ?? launchRun(launcher, start, withMounts(placed)),
  );
}

async function launchRun(launcher: Launcher, start: Start, definition: TaskInfo): Promise<Outcome> {
  const { host } = launcher;
  const { service } = start.task;
  const complete = await withStoredSecrets(host, service, definition);
  if ("problem" in complete) return refused(complete.problem);
  const isStillWanted = (): boolean => !isStopped(host, service) && start.isStillWanted();
  const result = await launcher.launch({ ...start, isStillWanted, definition: complete.definition });
  return result.kind === "submitted"
    ? { ...result, hash: labelOf(definition, "definition") ?? "-" }
    : outcomeOf(result);
}

/** A `mesos-execute` that gets no offer blocks all other starts. */
async function checkCapacity(launcher: Launcher, { resources }: TaskInfo): Promise<Outcome | undefined> {
  const fits = ({ agents }: View): boolean => agents.some((agent) => hasCapacity(agent, resources));
  if (fits(launcher.view)) return undefined;
  const view = await launcher.refresh();
  if (view.leader === undefined) return { kind: "cancelled" };
  return fits(view) ? undefined : refused(NO_CAPACITY);
}

/** Checks that only tasks that share them have the volumes, and fills the empty ones, as for a service. */
async function prepareVolumes(
  launcher: Launcher,
  start: Start,
  definition: TaskInfo,
  use: VolumeUse,
): Promise<Outcome | undefined> {
  const { host } = launcher;
  const blocker = await volumesBlocker(host, await launcher.refresh(), start.task, use);
  if (blocker !== undefined) return refused(blocker.why);
  // Without the labels, it is not mistaken for a run.
  const fill = { ...fillDefinition(start.task, definition), labels: undefined };
  const task: TaskId = { ...start.task, id: fillId(start.task), isFill: true };
  const result = await launcher.runToEnd(
    { ...start, task, line: undefined, definition: JSON.stringify(fill) },
    host.periods.FILL_SEC,
  );
  if (result.kind === "late") return refused("its volumes could not be prepared");
  if (result.kind !== "finished") return outcomeOf(result);
  const { state, message } = result.update;
  if (state === "TASK_FINISHED") return undefined;
  return refused(
    volumeRefusal(definition, message) ??
      `its volumes could not be prepared${message ? `: '${message}'` : ""}`,
  );
}

function outcomeOf(result: LaunchResult): Outcome {
  if (result.kind === "ended") return refused(`mesos-execute has ended: ${result.lastLine}`);
  if (result.kind === "no-master") return refused("the leading master does not answer");
  return result.kind === "no-offer" ? refused(NO_CAPACITY) : { kind: "cancelled" };
}

export function refused(why: string): Outcome {
  return { kind: "refused", why: why.trim().replaceAll("\n", "; ") };
}
