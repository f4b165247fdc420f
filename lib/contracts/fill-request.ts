/** Before a task with volumes starts, a task without an image checks their paths and fills the empty ones. So the image needs no programs. */

/** The command of that task. Its last argument is a `FillRequest` in JSON. */
export const FILL_COMMAND = ["/run/cdktf-mesos-programs/mesos-containerizer", "fill-volumes"] as const;

/** The sandbox has the image in `image`, and the folder of each mount's volume in `volume-1` and so on. */
export interface FillRequest {
  /** The name of the image. */
  readonly image: string;
  /** Whether our wrapper makes the mounts, which follows links within the image. Mesos would mount the volume on the agent. */
  readonly followsLinks: boolean;
  readonly mounts: readonly FilledMount[];
  readonly guard?: DataGuard;
}

/** An update to another image marks the state of the data, and its rollback checks it. Any other start of the old version ends that. */
export interface DataGuard {
  readonly action: "mark" | "check" | "forget";
  readonly replica: number;
  /** The hash of the version before the update. A mark counts only for that version. */
  readonly version: string;
}

/** The exit code if the data has changed since the mark. */
export const CHANGED_DATA = 20;

/** A mount, and what it gets from the image. */
export interface FilledMount {
  readonly path: string;
  /** The folder within the volume, without a slash at its start; empty for all of it. */
  readonly subPath: string;
  /** `own` and `shared` are filled if they are empty. See `MountTraits` for the others. */
  readonly fill: "own" | "shared" | "never" | "follow";
  readonly except?: readonly string[];
  /** Whether its `subPath` must not be created. */
  readonly mustExist?: true;
  /** The path of a host that it replaces, perhaps from `~`. If the agent has files there, its `subPath` must exist too. */
  readonly replaces?: string;
  /** Whether the task writes to it, and no other replica does. */
  readonly isGuarded?: true;
}

const PROBLEMS = ["subPath", "path", "lost"] as const;

/** Why a mount cannot be made: its `subPath` is no folder, its `path` in the image cannot be used, or its data is gone. */
export type MountProblem = (typeof PROBLEMS)[number];

/** The most mounts that a task may have. Mesos reports only an exit code, so there is one for each mount and problem. */
export const MOST_VOLUMES = 32;

/** The exit code for a problem of the mount with this index. */
export function exitCodeOf(index: number, problem: MountProblem): number {
  return (PROBLEMS.indexOf(problem) + 1) * MOST_VOLUMES + index + 1;
}

/** The reverse of `exitCodeOf`; undefined for any other code. */
export function problemOf(
  code: number,
): { readonly index: number; readonly problem: MountProblem } | undefined {
  const problem = PROBLEMS[Math.floor((code - 1) / MOST_VOLUMES) - 1];
  return problem && { index: (code - 1) % MOST_VOLUMES, problem };
}
