import { posix } from "node:path";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateKnown } from "../../private/known-at-synth";
import { validateKind } from "../../private/property-kinds";
import type { IVolume } from "../volumes/volume";

/** A volume of a task, and where the task finds it. */
export interface TaskVolume {
  /** The volume, from `addVolume` of the task's cluster, or from `Volume.fromId`. */
  readonly volume: IVolume;
  /**
   * Folder in the container, like `/var/lib/postgresql/data`. An empty volume gets the files that the image has there, with their owners
   * and modes. No part of the path may be a symbolic link in the image.
   */
  readonly path: string;
  /**
   * Whether the task can only read it.
   *
   * @default false
   */
  readonly readOnly?: boolean;
  /**
   * Folder within the volume that the task gets, like `uploads`. It is created if it is missing.
   *
   * @default - the whole volume
   */
  readonly subPath?: string;
  /**
   * Whether several replicas of the task may write to it at once.
   *
   * @default false
   */
  readonly allowConcurrentWriters?: boolean;
}

/** Highest number of volumes of a task: `fill-volumes` of the launcher has an exit code for each. */
const MOST_VOLUMES = 32;

/** Paths that Mesos mounts in every container. */
export const MOUNTED = [
  "/dev",
  "/proc",
  "/sys",
  "/mnt/mesos",
  "/etc/hosts",
  "/etc/hostname",
  "/etc/resolv.conf",
];

/** @throws ValidationError when an entry has no volume, or a path at which none can be mounted */
export function validateVolumes(scope: Construct, property: string, volumes: TaskVolume[]): void {
  if (volumes.length > MOST_VOLUMES) {
    throw new ValidationError(scope, `'${property}' must be at most ${MOST_VOLUMES}, got ${volumes.length}`);
  }
  const taken = [...MOUNTED];
  for (const { volume, path } of volumes) {
    if ((volume as Partial<IVolume> | undefined)?._place === undefined) {
      throw new ValidationError(
        scope,
        `'${property}.volume' must be a result of addVolume, got something else; write each entry as { volume, path }`,
      );
    }
    validateMountPath(scope, `${property}.path`, path, taken);
    taken.push(path);
  }
}

/** @throws ValidationError if nothing can be mounted at the path, or it overlaps one that is taken */
export function validateMountPath(
  scope: Construct,
  property: string,
  path: string,
  taken: readonly string[],
  example = 'a folder like "/var/lib/data"',
): void {
  validateKind(scope, property, path, { kind: "text", isRequired: true });
  validateKnown(scope, property, path);
  const refuse = (rule: string) =>
    new ValidationError(scope, `'${property}' must ${rule}, got ${JSON.stringify(path)}`);
  if (!/^(?:\/[^/\p{Cc}\p{Cs}]+)+$/u.test(path) || posix.normalize(path) !== path || path.length > 255) {
    throw refuse(`be ${example}, of at most 255 characters, without "..", "." or a final slash`);
  }
  const other = taken.find((one) => `${one}/`.startsWith(`${path}/`) || path.startsWith(`${one}/`));
  if (other !== undefined)
    throw refuse(`not contain ${JSON.stringify(other)} or be in it, as that is mounted too`);
}
