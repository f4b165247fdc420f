/**
 * Lets a task use a volume only beside those that are declared to share it.
 *
 * A master frees a volume as soon as it has lost or ended the task, whose processes may still write for a long time (MESOS-6608). The
 * agent lists the task's executor until the last of them has ended, so it is asked before each start.
 */
import { parseTaskId, type TaskId } from "../../runtime/model/ids";
import type { AgentState } from "../../runtime/model/mesos-json";
import { parseOneOffId } from "../../runtime/model/one-off";
import { usedVolumes, type View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { isRival, type VolumeUse } from "../model/volume-use";

/** The reason why a task cannot have its volumes. */
export interface VolumesBlocker {
  readonly why: string;
  /** Id of the task that still uses them, if that is the reason. */
  readonly usedBy?: string;
}

/** Why a task cannot have its volumes now, or undefined if they are free. */
export async function volumesBlocker(
  { mesos }: Pick<Host, "mesos">,
  view: View,
  task: TaskId,
  use: VolumeUse,
): Promise<VolumesBlocker | undefined> {
  const needed = [...use.keys()];
  const agent = view.agents.find((one) => one.isActive && needed.every((name) => name in one.resources));
  if (agent === undefined) return { why: `no active agent offers its volumes: ${needed.join(",")}` };
  const state = await mesos.agentState(agent.endpoint);
  if (state?.id !== agent.id)
    return { why: `the agent with its volumes, ${agent.hostname}, does not say what runs there` };
  // Such a task may be on its way to the agent.
  const staging = view.tasks.find(
    ({ state: phase, service, volumes }) =>
      phase === "TASK_STAGING" && volumes && isRival(use, service, volumes),
  );
  const user = volumesUser(state, task, use) ?? staging?.id;
  return user === undefined ? undefined : { why: notEnded(user), usedBy: user };
}

/** The message for volumes that another task still uses. */
export function notEnded(task: string): string {
  return `${task} has not ended, and may still use its volumes`;
}

/** An executor that has had one of the volumes and must not share it. One of the same replica may not list its task. */
function volumesUser(state: AgentState, { service, replica }: TaskId, use: VolumeUse): string | undefined {
  // Stryker disable next-line ArrayDeclaration: a text in place of a missing list has no id and no tasks
  const executors = (state.frameworks ?? []).flatMap((framework) => framework.executors ?? []);
  return executors.find(({ id, tasks, queued_tasks: queued, completed_tasks: completed }) => {
    const other = parseTaskId(id);
    const used = [tasks, queued, completed].flat().flatMap((one) => usedVolumes(one?.resources));
    const oneOff = parseOneOffId(id);
    // Beside its service, it only reads, unless the user has asked for a second writer.
    if (oneOff !== undefined)
      return (oneOff.isAlone || oneOff.service !== service) && isRival(use, oneOff.service, used);
    return isRival(use, other?.service, other?.replica === replica ? [...use.keys()] : used);
  })?.id;
}
