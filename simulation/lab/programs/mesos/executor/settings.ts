import type { Container } from "../../../../mesos/task/container-command";
import type { TaskInfo } from "../../../../mesos/task-info";

/** Settings of an executor. They are kept in a file, because the executor can outlive the agent that starts it. */
export interface ExecutorSettings extends Container {
  readonly agent: { readonly ip: string; readonly port: number; readonly socketPath?: string };
  readonly container: string;
  /** Folder of the programs of Mesos, of which one starts the task. */
  readonly launcherDir: string;
  readonly task: TaskInfo;
  /** Its address, if it is on a network of its own. */
  readonly address?: string;
  /** Whether it keeps running without its agent. */
  readonly checkpoint: boolean;
}

/** First message of an executor to its agent. The agent answers with messages of the type `ToExecutor`. */
export interface ExecutorHello {
  readonly container: string;
  readonly pid: number;
}
export type ToExecutor = { readonly kind: "kill" } | { readonly kind: "shutdown" };

/** The file beside an executor's settings that has its `ADDRESS:PORT`. */
export const ENDPOINT_FILE = "libprocess.pid";

/** Paths of an executor's messages, named after the real ones. */
export const EXECUTOR_PATHS = {
  register: "/slave(1)/mesos.internal.RegisterExecutorMessage",
  update: "/slave(1)/mesos.internal.StatusUpdateMessage",
} as const;
