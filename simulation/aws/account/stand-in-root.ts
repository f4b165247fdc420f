import * as fs from "node:fs";
import * as path from "node:path";
import { type Image, unpackImage } from "../../mesos/image";
import type { TaskInfo } from "../../mesos/task-info";
import { containerStart } from "../../mesos/task/task-command";
import { createMachineRoot } from "./machine-root";

/** Number of a user or group that a task names. */
const ID = 1000;

/** Makes the files of a simulated image in a folder. Like the real image, it has the user and the group that the task names. */
export function createStandInRoot(image: Image, root: string, task: TaskInfo): void {
  createMachineRoot(root, { name: task.container?.hostname ?? task.name, users: [] });
  unpackImage(image, root);
  const [user = "", group = ""] = (containerStart(task)?.user ?? "").split(":");
  if (/\D/.test(user)) fs.appendFileSync(path.join(root, "etc/passwd"), `${user}:x:${ID}:${ID}::/:/bin/sh\n`);
  if (/\D/.test(group)) fs.appendFileSync(path.join(root, "etc/group"), `${group}:x:${ID}:\n`);
}
