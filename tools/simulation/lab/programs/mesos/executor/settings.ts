import type { ContainerProgram } from "../../../../mesos/task/container";
import type { TaskInfo } from "../../../../mesos/task-info";
import type { Mount } from "../../../../mesos/task/volumes";

/** Settings of an executor. They are kept in a file, because the executor can outlive the agent that starts it. */
export interface ExecutorSettings {
  readonly agent: { readonly ip: string; readonly port: number; readonly socketPath?: string };
  readonly container: string;
  /** Folder of the programs of Mesos, of which one starts the task. */
  readonly launcherDir: string;
  readonly task: TaskInfo;
  /** Directory of the files `stdout` and `stderr`. */
  readonly sandbox: string;
  /** Root directory of the container, already filled; without one it is the host's. */
  readonly root?: string;
  /** Whether its image has all its programs. Simulated ones need the machine's. */
  readonly isWhole: boolean;
  readonly program: ContainerProgram;
  /** Its volumes, in their order. */
  readonly mounts: readonly Mount[];
  readonly hostname: string;
  /** Its address, if it is on a network of its own, and the network's name. */
  readonly address?: string;
  readonly network?: string;
  /** `cgroup.procs` of the container. */
  readonly cgroup?: string;
  readonly isolators: readonly string[];
  /** All capabilities that its processes may have. */
  readonly capabilities?: readonly string[];
  /** Whether it keeps running without its agent. */
  readonly checkpoint: boolean;
}

/** First message of an executor to its agent. The agent answers with messages of the type `ToExecutor`. */
export interface ExecutorHello {
  readonly container: string;
  readonly pid: number;
}
export type ToExecutor = { readonly kind: "kill" } | { readonly kind: "shutdown" };

/** Paths of an executor's messages, named after the real ones. */
export const EXECUTOR_PATHS = {
  register: "/slave(1)/mesos.internal.RegisterExecutorMessage",
  update: "/slave(1)/mesos.internal.StatusUpdateMessage",
} as const;
