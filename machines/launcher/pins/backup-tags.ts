import { IMAGE_TAGS_VARIABLE, imageTags } from "../../protocol/backup-format";
import type { TaskInfo } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { readClaims } from "../commands/owners";
import { jobNames } from "../jobs/job-files";
import { readServices } from "../model/declared";
import { currentOf, pinOf } from "./current";

/** Gives a run of a `VolumeBackup` the digests of its stack's tasks, and of all that mount its volume. Other jobs stay as they are. */
export function withImageTags(host: Host, job: string, definition: TaskInfo): TaskInfo {
  const { command } = definition;
  const [script, folder] = command?.arguments ?? [];
  if (command === undefined || !script?.endsWith("/back-up-volume")) return definition;
  const stackOf = (name: string) => readClaims(host, name)[0]?.id;
  const stack = stackOf(job);
  const pins = [...readServices(host).keys(), ...jobNames(host)].flatMap((name) => {
    const current = currentOf(host, name)?.definition;
    const pin = pinOf(host, name, current);
    const mounts = current?.spec?.volumes?.some((volume) => volume.folder === folder);
    return pin && (mounts || stackOf(name) === stack) ? { ...pin, name } : [];
  });
  const tags = imageTags(pins);
  if (tags.length === 0) return definition;
  const variable = { name: IMAGE_TAGS_VARIABLE, value: tags.join() };
  const variables = [...(command.environment?.variables ?? []), variable];
  return { ...definition, command: { ...command, environment: { variables } } };
}
