/** Plain words for the events of the launcher's waits. */
import type { ReplicaState, RunEvent, WaitEvent } from "../../machines/protocol/requests/waits";

/** The phase to show for each state. In other states, a replica runs or waits for others. */
export const REPLICA_PHASES: Readonly<Partial<Record<ReplicaState, string>>> = {
  absent: "starting",
  starting: "starting",
  staging: "pulling the image",
  unhealthy: "waiting for the health check",
  canary: "starting the canary",
  replacing: "stopping the old version",
  unknown: "waiting for a leading master",
};

/** The meaning of these states for a replica that has begun to start. */
const LATER_PHASES: typeof REPLICA_PHASES = { absent: "has ended", running: "checking that it stays up" };

const RUN_STATES: Readonly<Record<string, string>> = {
  TASK_STAGING: "pulling the image",
  TASK_STARTING: "starting",
  TASK_RUNNING: "running",
  TASK_KILLING: "stopping",
  TASK_FINISHED: "succeeded",
  TASK_FAILED: "failed",
  TASK_KILLED: "killed",
};

/** Returns a function that gives the line for each event of one wait, if it needs one. The command reports a success itself. */
export function waitLines(): (event: WaitEvent) => string | undefined {
  /** The last phase of each replica that has had one. */
  const phases = new Map<string, string>();
  return (event) => {
    if (event.kind === "stable" || event.kind === "routed") return undefined;
    if (event.kind !== "replica" || event.state === "other" || event.state === "completed") return event.text;
    const { replica, state } = event;
    const phase = (phases.has(replica) ? LATER_PHASES[state] : undefined) ?? REPLICA_PHASES[state];
    if (phase === undefined || phase === phases.get(replica)) return undefined;
    phases.set(replica, phase);
    return `  ${replica}: ${phase}`;
  };
}

/** The line for the state of a job's run. */
export function runLine({ run, state, ending, isAtLimit, text }: RunEvent & { kind: "try" }): string {
  const phase = isAtLimit ? undefined : RUN_STATES[state];
  return phase === undefined ? text : `  ${run}: ${phase}${ending === undefined ? "" : ` ${ending}`}`;
}
