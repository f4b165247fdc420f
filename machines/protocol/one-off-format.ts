/** The request and the name of a one-off task. */

/** The request of `run SERVICE`. It has no values of `--env`, which go straight to the agent. */
export interface OneOffRequest {
  /** A job will do too. */
  readonly service: string;
  /** Follows the entrypoint. If it is empty, the service's own command runs, unless `entrypoint` is given. */
  readonly command: readonly string[];
  /** Replaces the entrypoint of the service and of its image. It may be empty. */
  readonly entrypoint?: readonly string[];
  readonly user?: string;
  readonly workdir?: string;
  readonly cpus?: number;
  /** The limit, in MiB. */
  readonly memory?: number;
  /** In seconds. */
  readonly timeLimit?: number;
  /** Whether it may write to the volumes although the service may do so too. */
  readonly writeVolumes?: boolean;
  /** Whether the agent only prepares the container, and leaves the start of the command to `enter-task`. */
  readonly isHeld: boolean;
  /** `check` runs nothing if the volumes may not have been filled from the image yet, and `now` asks for the task that fills them instead. */
  readonly fill?: "check" | "now";
}

/** A held container of a service for `deploy --data-from`. The service must have its image's entrypoint, unless this replaces it. */
export interface CopyRequest extends Pick<OneOffRequest, "service" | "command" | "entrypoint"> {
  /** The resources of the volumes, all of one agent, whose unpacked copy it gets. Its other volumes are read-only. */
  readonly volumes: readonly string[];
  /** @default that of the service */
  readonly image?: string;
  /** Whether it leaves the folders of its image's `VOLUME` to another container, which has locked them. */
  readonly isClient?: boolean;
  /** The host names that lead to 127.0.0.1. */
  readonly localNames: readonly string[];
}

/** DNS name and host name of a one-off task. Under the name of its service, it would get that service's requests. */
export const ONE_OFF_NAME = "cdktf-mesos-run";
