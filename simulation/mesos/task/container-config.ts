import * as fs from "node:fs";
import type { TaskInfo } from "../task-info";

/** The agent's folder in memory for a container. */
const folderOf = (machineRoot: string, container: string) =>
  `${machineRoot}/run/mesos/containers/${container}`;

/**
 * Writes a task's `data` where a real agent has it: as it is, among the other fields of a container's configuration.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/paths.hpp
 */
export function writeConfig(machineRoot: string, container: string, { data, task_id: id }: TaskInfo): void {
  if (data === undefined) return;
  const folder = folderOf(machineRoot, container);
  const around = Buffer.from(`\0${id.value}\0`);
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(`${folder}/config`, Buffer.concat([around, Buffer.from(data, "base64"), around]), {
    mode: 0o600,
  });
}

/** Removes that file when its container ends. */
export function removeConfig(machineRoot: string, container: string): void {
  fs.rmSync(folderOf(machineRoot, container), { recursive: true, force: true });
}
