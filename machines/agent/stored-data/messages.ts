/** The messages of the command `volumes`. The input of a session is this program and a line with the `Request`. The output is JSON. */

/** Without `remove`, the answer is a list of `Measured`. */
export interface Request {
  readonly cluster: string;
  /** The absolute paths that the masters' definitions mount, on whichever agent. */
  readonly mounts: readonly string[];
  /** The agent deletes it only if it still finds exactly this. */
  readonly remove?: Stored;
}

/**
 * - `volume`: one that a stack has on this agent. `folder`, `before-restore` and `replaced` are parts of it.
 * - `removed`: a volume that no stack has here any more.
 * - `set-aside`: an earlier volume that has made way for a new one of its name.
 * - `moved` and `arriving`: the original and the copy of `move-volume`. A recovery marks its volume as arriving too.
 * - `half-deleted`: the rest of an interrupted deletion.
 * - `other`: anything else, such as the volumes of another cluster.
 */
export type Kind =
  | "volume"
  | "folder"
  | "before-restore"
  | "replaced"
  | "removed"
  | "set-aside"
  | "moved"
  | "arriving"
  | "half-deleted"
  | "other";

/** A folder or a file on an agent. */
export interface Stored {
  /** `VOLUME`, `VOLUME/FOLDER` or `VOLUME.SUFFIX`. That of anything else is its path. */
  readonly name: string;
  readonly kind: Kind;
  readonly path: string;
  /** The folder of the volume to which it belongs or belonged. */
  readonly home: string;
  /** Whether a container or a file system has a mount in it or on it, or a link of a volume leads into it. */
  readonly isMounted: boolean;
  /** Whether its volume lacks its data or its disk, or a restore is switching its folders. */
  readonly isDamaged: boolean;
  /** Whether it is old data of a volume whose restore has not reported its success. */
  readonly isAwaitingRestore?: boolean;
}

export interface Measured extends Stored {
  /** The space that it takes on the disk. That of a volume includes its parts. */
  readonly bytes: number;
}
