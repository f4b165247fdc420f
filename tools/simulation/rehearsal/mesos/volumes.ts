import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import type { JsonObject } from "../../mesos/http/json";
import { amountsJson } from "../../mesos/http/resources-json";
import { resourcesOf } from "../../mesos/resources";
import { mountFirst, prepareVolumes } from "../../mesos/task/volumes";
import type { TaskInfo } from "../../mesos/task-info";
import type { Machine } from "../machine";
import type { MachineCommand } from "../machine-command";

/** Folder of an agent for the images that are volumes of containers. */
const IMAGES = "/var/lib/mesos/agent/provisioner/volumes";

/** Makes the files of an image in a folder of the machine. */
export type Provision = (image: string, folder: string) => Promise<void> | void;

/** Starts the command of a task, with its volumes mounted. */
export type StartWithVolumes = Machine["start"];

/**
 * Prepares the volumes of a task.
 *
 * @param places its root directory, which is `/` without an image, and its sandbox
 * @throws Error with the message of Mesos, when the machine lacks a folder
 */
export async function withVolumes(
  machine: Machine,
  { container }: TaskInfo,
  places: { readonly root: string; readonly sandbox: string },
  provision: Provision,
): Promise<StartWithVolumes> {
  if (container?.volumes === undefined) return (argv, options) => machine.start(argv, options);
  const images = path.posix.join(IMAGES, randomUUID());
  const remove = () => fs.rmSync(machine.root + images, { recursive: true, force: true });
  const mounts = await prepareVolumes(container.volumes, {
    ...places,
    locate: (file) => machine.locate(file),
    unpack: async ({ docker }, index) => {
      await provision(docker?.name ?? "", `${images}/${index}`);
      return `${images}/${index}`;
    },
  }).catch((error: unknown) => {
    remove();
    throw error;
  });
  // the machine's mounts are private already, and unshare could not change its root, which is not a mount
  const first = ["unshare", "--mount", "--propagation", "unchanged", "--", ...mounts.flatMap(mountFirst)];
  return (argv, options): MachineCommand => {
    const command = machine.start([...first, ...argv], options);
    void command.untilGone().then(remove);
    return command;
  };
}

/** A framework in `/state` of an agent, whose task the master has forgotten, while its processes have yet to end. */
export function endingFrameworkJson(id: string, task: TaskInfo): JsonObject {
  const { value } = task.task_id;
  const tasks = [{ id: value, state: "TASK_RUNNING", resources: amountsJson(resourcesOf(task)) }];
  return { id, executors: [{ id: value, tasks, queued_tasks: [], completed_tasks: [] }] };
}
