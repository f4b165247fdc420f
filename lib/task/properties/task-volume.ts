import { posix } from "node:path";
import { SANDBOX_PARENT } from "../../contracts/definition-format";
import type { Construct } from "constructs";
import { MOST_VOLUMES } from "../../contracts/fill-request";
import { ValidationError } from "../../errors";
import { validateKnownText } from "../../private/property-kinds";
import type { IVolume } from "../volumes/volume";
import { UpdateStrategy } from "./update-strategy";
import { type Demand, replicasProperty } from "../placement/demand";
import { invalid, shown, validateCount, validateFlag } from "../../private/value-checks";

/** A volume of a task, and where the task finds it. */
export interface TaskVolume {
  /** A `Volume` on the task's cluster, or the result of its `addVolume` or of `Volume.fromId`. */
  readonly volume: IVolume;
  /**
   * Folder in the container, like `/var/lib/postgresql/data`. An empty volume gets the files that the image has there, with their owners
   * and modes; of several tasks, the first whose image has files there fills it.
   *
   * The path may be within that of another mount, and behind the links `/var/run` and
   * `/var/lock`. It may be behind other symbolic links of the image only if the task has such a mount, or a `subPath`.
   *
   * If the image has no such folder, an empty volume belongs to root.
   */
  readonly path: string;
  /**
   * Whether the task can only read it.
   *
   * @default false
   */
  readonly readOnly?: boolean;
  /**
   * Folder within the volume that the task gets, like `uploads`. It is created if it is missing, and filled from the image like a volume.
   * The task does not start if a part of it is a file or a symbolic link.
   *
   * @default - the whole volume
   */
  readonly subPath?: string;
  /**
   * Whether several replicas of the task, or its old and its new version, may write to it at once. Set it only if the program is made for
   * that: two databases destroy their data. If each mount has this or `readOnly`, the task may have several `replicas`, all on the volume's
   * agent, and `START_FIRST`. Other tasks that mount the volume do not need it, and two runs of a job never overlap.
   *
   * @default false
   */
  readonly allowConcurrentWriters?: boolean;
}

/** The properties of a task that decide whether its replicas use a volume at once. */
interface Replicated extends Pick<Demand, "replicas" | "autoscaling" | "spread" | "hostPorts"> {
  readonly volumes: readonly TaskVolume[];
  readonly updateStrategy: UpdateStrategy;
}

/** Paths that Mesos mounts in every container. */
const MOUNTED = ["/dev", "/proc", "/sys", "/mnt/mesos", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"];

/** The mount of Mesos that rules out another one at this path, if there is any. A task can do without its sandbox, or with another `/dev/shm`. */
export function reservedPathAt(path: string): string | undefined {
  if (path === SANDBOX_PARENT || `${path}/`.startsWith("/dev/shm/")) return undefined;
  return MOUNTED.find((one) => `${one}/`.startsWith(`${path}/`) || path.startsWith(`${one}/`));
}

/** @throws ValidationError when an entry has no volume, or a path at which none can be mounted */
export function validateVolumes(scope: Construct, property: string, volumes: TaskVolume[]): void {
  validateCount(scope, property, volumes, MOST_VOLUMES);
  for (const { volume, path, subPath, allowConcurrentWriters = false } of volumes) {
    if ((volume as Partial<IVolume> | undefined)?._place === undefined) {
      throw new ValidationError(
        scope,
        `'${property}.volume' must be a Volume or a result of addVolume, got something else; write each entry as { volume, path }`,
      );
    }
    validateMountPath(scope, `${property}.path`, path);
    if (subPath !== undefined) validateSubPath(scope, `${property}.subPath`, subPath);
    validateFlag(scope, `${property}.allowConcurrentWriters`, allowConcurrentWriters);
  }
}

/** @throws ValidationError if nothing can be mounted at the path */
export function validateMountPath(
  scope: Construct,
  property: string,
  path: string,
  example = 'a folder like "/var/lib/data"',
): void {
  validateKnownText(scope, property, path, true);
  const refuse = (rule: string) => invalid(scope, property, rule, path);
  if (!isPlainPath(path)) {
    throw refuse(`be ${example}, of at most 255 characters, without "..", "." or a final slash`);
  }
  const other = reservedPathAt(path);
  if (other !== undefined)
    throw refuse(`not contain ${JSON.stringify(other)} or be in it, as that is mounted too`);
}

/** @throws ValidationError unless it is a folder within a volume */
function validateSubPath(
  scope: Construct,
  property: string,
  subPath: string,
  fix = "leave it out for the whole volume",
): void {
  validateKnownText(scope, property, subPath, true);
  if (isPlainPath(`/${subPath}`)) return;
  throw new ValidationError(
    scope,
    `'${property}' must be a folder like "uploads/images", of at most 254 characters, without "..", "." or a slash at either end, ` +
      `got ${shown(subPath)}; ${fix}`,
  );
}

/** @throws ValidationError unless all keys and values are folders within a volume */
export function validateDataFolders(
  scope: Construct,
  property: string,
  folders: Record<string, string>,
): void {
  for (const folder of Object.entries(folders).flat())
    validateSubPath(scope, property, folder, "copy the entry that the refused deploy has printed");
}

function isPlainPath(path: string): boolean {
  return path.length <= 255 && /^(?:\/[^/\p{Cc}\p{Cs}]+)+$/u.test(path) && posix.normalize(path) === path;
}

/** Refuses settings with which two replicas could write to a volume unasked, or could never both run on its agent. */
export function validateVolumeUse(scope: Construct, task: Replicated): void {
  const { volumes, replicas, updateStrategy, spread, hostPorts } = task;
  if (volumes.length === 0 || (replicas === 1 && updateStrategy !== UpdateStrategy.START_FIRST)) return;
  const [property, rule, got] =
    replicas === 1 ? ["updateStrategy", "STOP_FIRST", "START_FIRST"] : [replicasProperty(task), 1, replicas];
  const refuse = (others: string, fix: string) =>
    new ValidationError(
      scope,
      `'${property}' must be ${rule} with 'volumes'${others}, got ${got}; ${fix}`,
      property,
    );
  const writer = volumes.find((one) => !one.readOnly && !one.allowConcurrentWriters);
  if (writer !== undefined) {
    throw refuse(
      "",
      `only one replica may write to ${JSON.stringify(writer.path)}. Make that mount 'readOnly', or set its ` +
        "'allowConcurrentWriters' if the program is made for that",
    );
  }
  const apart = hostPorts.length > 0 ? "hostPorts" : spread && replicas > 1 ? "spread" : undefined;
  if (apart !== undefined)
    throw refuse(` and '${apart}'`, `all replicas run on the agent of the volumes, so leave '${apart}' out`);
}
