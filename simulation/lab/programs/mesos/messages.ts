import type { FrameworkInfo, Status } from "../../../mesos/cluster-state";
import type { StatusUpdate, TaskState } from "../../../mesos/status-update";
import type { TaskInfo } from "../../../mesos/task-info";
import type { AgentProof } from "./agent-proof";

/** Paths of the messages between agents and masters, named after the real ones. */
export const AGENT_PATHS = {
  register: "/master/mesos.internal.RegisterSlaveMessage",
  unregister: "/master/mesos.internal.UnregisterSlaveMessage",
  update: "/master/mesos.internal.StatusUpdateMessage",
  pong: "/master/mesos.internal.PongSlaveMessage",
} as const;

/** A task, and the framework that has launched it. */
interface Launch {
  readonly framework: string;
  readonly info: FrameworkInfo;
  readonly task: TaskInfo;
  readonly container: string;
}

/** A task that an agent has when it registers: one that runs, or one whose end has not been acknowledged. */
export interface ReportedTask extends Launch {
  readonly state: TaskState;
  readonly statuses: readonly Status[];
}

/** An agent's description of itself when it registers. */
export interface Registration {
  /** Its id from an earlier registration. */
  readonly id?: string;
  readonly address: string;
  readonly port: number;
  readonly hostname: string;
  /** In the format of `--resources`. */
  readonly resources: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly tasks: readonly ReportedTask[];
  readonly proof?: AgentProof;
}

/** An agent's update on a task. */
export interface AgentUpdate {
  readonly agent: string;
  readonly framework: string;
  readonly task: string;
  readonly update: StatusUpdate;
  /** When the agent got it, in seconds since 1970. */
  readonly madeAt?: number;
}

/** A message from the leader to an agent. */
export type ToAgent =
  | { readonly kind: "registered"; readonly id: string }
  | { readonly kind: "ping" }
  | ({ readonly kind: "launch" } & Launch)
  /** A framework has a new name, labels or failover timeout. The agent reports that to the next leader. */
  | { readonly kind: "framework"; readonly framework: string; readonly info: FrameworkInfo }
  | { readonly kind: "kill"; readonly framework: string; readonly task: string }
  | { readonly kind: "shutdown"; readonly framework: string };
