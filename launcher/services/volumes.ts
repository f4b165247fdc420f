/**
 * Lets only one task at a time use a volume, and describes the task that fills empty ones.
 *
 * A master frees a volume as soon as it has lost or ended the task, whose processes may still write for a long time (MESOS-6608). The
 * agent lists the task's executor until the last of them has ended, so it is asked before each start.
 */
import { type TaskInfo, volumeResources } from "../model/definition";
import { fillId, parseTaskId, type TaskId } from "../model/ids";
import type { AgentState } from "../model/mesos-json";
import type { View } from "../model/view";
import type { Host } from "../system/ports";

/** Why a task cannot have its volumes now, or undefined if they are free. */
export async function volumesObstacle(
  { mesos }: Pick<Host, "mesos">,
  view: View,
  { replica }: TaskId,
  resources: TaskInfo["resources"],
): Promise<string | undefined> {
  const needed = volumeResources(resources);
  const agent = view.agents.find((one) => one.isActive && needed.every((name) => name in one.resources));
  if (agent === undefined) return `no active agent offers its volumes: ${needed.join(",")}`;
  const state = await mesos.agentState(agent.endpoint);
  if (state?.id !== agent.id)
    return `the agent with its volumes, ${agent.hostname}, does not say what runs there`;
  const user = volumesUser(state, needed, replica);
  return user === undefined ? undefined : `${user} has not ended, and may still use its volumes`;
}

/** An executor of the replica, or one that has had one of the volumes. */
function volumesUser(state: AgentState, needed: readonly string[], replica: string): string | undefined {
  const executors = (state.frameworks ?? []).flatMap((framework) => framework.executors ?? []);
  return executors.find(
    ({ id, tasks = [], queued_tasks: queued = [], completed_tasks: completed = [] }) =>
      parseTaskId(id)?.replica === replica ||
      [...tasks, ...queued, ...completed].some(({ resources = {} }) =>
        needed.some((name) => name in resources),
      ),
  )?.id;
}

/** The text of the script that fills volumes. It runs on the agent. */
export function fillScript({ files, paths }: Pick<Host, "files" | "paths">): string {
  return files.read(`${paths.root}/bin/fill-volumes`) ?? "exit 1";
}

/** The task that checks the paths of another one's volumes, and fills empty ones. It has the same labels, so reports list it as an attempt. */
export function fillDefinition(task: TaskId, definition: TaskInfo, script: string): Partial<TaskInfo> {
  const { agent_id, resources, labels, container } = definition;
  const volumes = container.volumes ?? [];
  const paths = volumes.map((volume) => volume.container_path);
  return {
    name: "cdktf-mesos-fill",
    task_id: { value: fillId(task) },
    agent_id,
    resources,
    labels,
    command: {
      shell: false,
      user: "root",
      value: "/bin/bash",
      arguments: ["bash", "-c", script, "fill-volumes", ...paths],
    },
    container: {
      type: "MESOS",
      volumes: [
        { container_path: "image", mode: "RO", image: container.mesos?.image },
        ...volumes.map((volume, index) => ({
          container_path: `volume-${index + 1}`,
          mode: "RW" as const,
          host_path: volume.host_path?.replace(/\/data$/, ""),
        })),
      ],
    },
  };
}

/** Why that task has refused a volume, from the message of its last update. `fill-volumes` explains the exit codes. */
export function volumeRefusal({ container }: TaskInfo, message = ""): string | undefined {
  const code = Number(/^Command exited with status (\d+)$/.exec(message)?.[1]);
  const volume = code > 64 && code <= 128 ? container.volumes?.[(code - 65) % 32] : undefined;
  if (volume === undefined) return undefined;
  const problem =
    code <= 96
      ? "is a file or a symbolic link in the image, or lies behind one; name the real folder"
      : `has lost its data or its disk, so its agent lacks ${volume.host_path}; see: npx cdktf-mesos status`;
  return `the volume at ${JSON.stringify(volume.container_path)} ${problem}`;
}
