/** How an agent starts a container, beyond what Mesos can do. The constructs make it, the launcher adds to it, and the agent reads it. */

/**
 * The container's part of a task's spec. A field is absent if it has nothing to say, and lists are sorted unless their order counts, so
 * equal containers have equal JSON. A task on a plain Mesos has none.
 */
export interface ContainerSpec {
  /** `USER` or `USER:GROUP`, by name or number. By default, that of the image. */
  readonly user?: string;
  readonly workingDirectory?: string;
  /** The number of the task's `args`, by which the agent tells them from the image's entrypoint. */
  readonly argumentCount?: number;
  readonly stopSignal?: string;
  /**
   * A check that the agent runs with the task's rights: the command in the `definition`, or the `HEALTHCHECK` of the `image`. With `watch`,
   * it runs that of the image, if there is one, only to evaluate updates.
   */
  readonly healthCheck?: "definition" | "image" | "watch";
  readonly mayComplete?: true;
  /** Whether the agent discards what the task writes to its standard output and error. */
  readonly dropsOutput?: true;
  /** Gives the task process ids of its own, `HOSTNAME` and `/.dockerenv`. */
  readonly init?: Init;
  /** The names of each replica, for a task with `init` and a network of its own. */
  readonly identity?: Identity;
  /** Addresses by name, for `/etc/hosts`. Several of one name have commas between them. */
  readonly extraHosts?: Readonly<Record<string, string>>;
  /** The ARN of the task's IAM role. */
  readonly role?: string;

  /** The most CPUs that the task may use. */
  readonly cpuLimit?: number;
  /** The most processes and threads that it may have. */
  readonly processLimit?: number;
  /** By Docker's names. */
  readonly ulimits?: Readonly<Record<string, Ulimit>>;
  readonly addedCapabilities?: readonly string[];
  readonly droppedCapabilities?: readonly string[];
  /** Whether the agent filters the task's system calls. */
  readonly seccomp?: true;

  readonly readOnlyRoot?: true;
  /** In the order in which the agent mounts them, after the volumes. */
  readonly mounts?: readonly ContainerMount[];
  /** The hash of the archive with the task's files. */
  readonly archive?: string;
  readonly imageVolumes?: ImageVolumeRules;
  readonly rollsBackOnChangedData?: true;
}

/** Process 1 is an init that `follows` the main process to another user, or `stays` with the task's. With `none`, it is the main process. */
export type Init = "follows" | "stays" | "none";

/** The names that the agent gives a replica. */
export interface Identity {
  /** Each replica also has the name `NAME-NUMBER`. By default, `NAME` is that of the service. */
  readonly containerName?: string;
  /** The first replica whose host name gets its number. Without this, none does. */
  readonly numberedFrom?: number;
}

/** A limit on a resource, as `setrlimit` takes it. */
export interface Ulimit {
  readonly soft: number;
  readonly hard: number;
}

/** The value of a `Ulimit` that means no limit. */
export const UNLIMITED = -1;

/** One mount that the agent makes after the volumes. */
export type ContainerMount = FileMount | TmpfsMount | HiddenVolume;

/** A file or a folder from the task's archive. */
export interface FileMount {
  readonly kind: "file" | "folder";
  readonly path: string;
  /** Its name in the archive. */
  readonly name: string;
  /** `UID`, `UID:GID`, or `user` for the task's user. By default, root. */
  readonly owner?: string;
}

/** A folder in memory. */
export interface TmpfsMount {
  readonly kind: "tmpfs";
  readonly path: string;
  /** In octal. */
  readonly mode: string;
  readonly sizeMiB?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly flags?: readonly ("noexec" | "ro")[];
}

/** Its options for `mount`. */
export function tmpfsOptions({ mode, sizeMiB, uid, gid, flags = [] }: TmpfsMount): string[] {
  const options = Object.entries({ mode, size: sizeMiB && `${sizeMiB}m`, uid, gid });
  return [...options.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`)), ...flags];
}

/** A volume that the mounts before it may have hidden, and that the agent mounts again. */
export interface HiddenVolume {
  readonly kind: "volume";
  readonly path: string;
}

/** Exceptions to the rule that each `VOLUME` of the image gets a folder within the mount at `IMAGE_VOLUMES_PATH`. */
export interface ImageVolumeRules {
  /** A path that gets a folder, although the image does not declare it. */
  readonly undeclared?: string;
  /** Paths that get none. */
  readonly unkept?: readonly string[];
  /**
   * Whether the task does not start if its image has any other `VOLUME` that nothing keeps. A restart has the same spec and the pinned
   * image, so only a deploy can fail for that.
   */
  readonly isGuarded?: true;
}

/** A spec with what the launcher adds at each start. */
export interface ContainerStart extends ContainerSpec {
  /** The volumes that Mesos must not mount, outer ones first: see `needsWrapper`. */
  readonly volumes?: readonly VolumeMount[];
  /** Where the task's files are in the field `data` of its definition. It is absent if the master lacks the archive. */
  readonly data?: FileData;
  /** Whether the task must wait for its network rules. */
  readonly isProtected?: true;
  /** Whether the container waits for the command `run`, which starts the task with its own input and output. */
  readonly isHeld?: true;
}

/** A volume that the agent mounts itself. */
export interface VolumeMount {
  readonly path: string;
  /** The folder of the agent with the volume's data. */
  readonly folder: string;
  /** The folder or file within that. It begins with a slash. */
  readonly subPath: string;
  readonly isReadOnly?: true;
  /** Whether the task's user gets access to it at each start. */
  readonly isBind?: true;
}

/** The layout of a task's files in the field `data`. */
export interface FileData {
  /** The random text after which the data begins. The agent searches for it in a file that also has texts of the image. */
  readonly mark: string;
  /** The size of the archive, which comes first. */
  readonly archiveBytes: number;
  /** The files that follow, with secrets and Terraform values, by their names in the archive. */
  readonly files: readonly { readonly name: string; readonly bytes: number }[];
}

/** The variable in which a `ContainerStart` reaches the agent, as JSON. The name has a blank, which no name of a user's variable may have. */
export const START_VARIABLE = "cdktf-mesos start";

/** The spec in the variables of a definition or a process, if they have one. */
export function startIn(variables: Readonly<Record<string, string | undefined>>): ContainerStart | undefined {
  const json = variables[START_VARIABLE];
  return json === undefined ? undefined : (JSON.parse(json) as ContainerStart);
}
