import { posix } from "node:path";

/**
 * The parts of an image's configuration that Mesos would drop. An agent adds them to each image that it pulls, as JSON in a variable.
 * Anyone may have built the image, so no field is sure to have its type.
 *
 * @see https://github.com/moby/docker-image-spec/blob/v1.3.1/spec.md
 */
export interface ImageSettings {
  readonly User?: unknown;
  readonly Entrypoint?: unknown;
  readonly StopSignal?: unknown;
  readonly Healthcheck?: unknown;
  readonly Shell?: unknown;
  readonly Volumes?: unknown;
  /** That of its manifest, if the launcher may pin it. */
  readonly digest?: string;
}

/** No variable of a user can have this name, and an image's own is removed. */
export const IMAGE_VARIABLE = "cdktf-mesos image";

/** The file in a task's sandbox with that digest. The launcher reads it, to restart the task with the same image. */
export const DIGEST_FILE = "image-digest";

/** The paths of an image's `VOLUME`: absolute, without `.` and `..`, outer ones first. */
export function volumePaths(declared: readonly string[]): string[] {
  const paths = declared.filter((path) => [...path].every((sign) => sign >= " "));
  return [...new Set(paths.map((path) => posix.resolve("/", path)))].sort();
}

/** Whether a `VOLUME` is a folder that a volume could replace. */
export function isKeepable(path: string): boolean {
  return !/^\/(?:dev|proc|sys)(?:\/|$)/.test(path);
}

/** Whether no program may expect a `VOLUME` to outlive a restart. */
export function isTemporary(path: string): boolean {
  return /^\/tmp$|^(?:\/var)?\/run(?:\/|$)/.test(path);
}

/** The file in a task's sandbox that says why its settings do not fit its image, with the fix. Another try would fail too. */
export const CONFIGURATION_ERROR_FILE = "image-misfit";
