/**
 * The messages between the two ends of the command `cp`. One SSH session gets this program and a `Request`, and then:
 *
 * - From the agent: the agent sends a `Source` and its pieces.
 * - To the agent: the agent responds with `Ready`, gets the pieces, and responds "staged". Only "commit" then changes its files,
 *   and gets the response `Done`.
 *
 * A file's name need not be UTF-8, so each character of a path stands for one byte; see `bytesOf`.
 */
import type { Access } from "../uploads/modes";

/** A file, folder or link. */
export interface Entry extends Access {
  /** Its path within the source; empty for the source itself. */
  readonly path: string;
  readonly type: "file" | "folder" | "link" | "hard link";
  /** Bytes of content that follow it. */
  readonly size: number;
  /** Time of modification, in seconds since 1970. */
  readonly time: number;
  /** The text of a link, or the path of an earlier entry for a hard link. */
  readonly target?: string;
}

/** Entries, each followed by its content. They end only if they are complete. A buffer is valid until the next piece is read. */
export type Pieces = Iterable<Entry | Buffer> | AsyncIterable<Entry | Buffer>;

/** The thing that is copied. */
export interface Source {
  /** A link counts as a file. */
  readonly kind: "file" | "folder" | "archive";
  /** Its name in a target folder; empty if only its contents are copied. */
  readonly name: string;
  /** Size of all its files; unknown for an archive. */
  readonly bytes?: number;
}

/** A volume in a container. */
export interface VolumeMount {
  readonly path: string;
  readonly subPath: string;
}

/** A running container. */
export interface InContainer {
  /** A command that prints the task's main process as a folder in /proc. */
  readonly finder: readonly string[];
  /** The folders of the agent's volumes. */
  readonly volumes: readonly string[];
}

/** A volume, as a stopped task would see it. */
export interface InVolume {
  readonly folder: string;
  readonly mount: VolumeMount;
  /** The paths of the task's other mounts. */
  readonly others: readonly string[];
  /** Whether the mount is the store of the image's `VOLUME`, which has only some paths of the image. */
  readonly isOfImage?: boolean;
}

export interface Flags {
  readonly archive?: boolean;
  readonly followLink?: boolean;
  readonly force?: boolean;
  readonly replace?: boolean;
}

/** A request to the agent. Its own paths are ordinary text. */
export interface Request extends Flags {
  readonly place: InContainer | InVolume;
  readonly path: string;
  /** Absent if the agent is to send. */
  readonly source?: Source;
}

/** The agent has accepted the target. */
export interface Ready {
  /** The same for replicas on this agent that share the target. */
  readonly identity: string;
}

/** The agent has changed its files. */
export interface Done {
  /** The path on the agent at which a replaced folder is kept. */
  readonly kept?: string;
}

export type Warn = (text: string) => void;
