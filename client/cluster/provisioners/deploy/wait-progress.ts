import type { ReplicaState, WaitEvent } from "../../../../machines/protocol/requests/waits";
import type { StepEvent } from "../../../../machines/protocol/provisioner-events";
import { REPLICA_STEPS } from "../../wait-lines";

/** Turns the events of the wait for a service into provisioner events. */
export class WaitProgress {
  private readonly states = new Map<string, ReplicaState>();
  /** Phases of the replicas that do not run yet. */
  private readonly steps = new Map<string, string>();

  public eventOf(event: WaitEvent): StepEvent {
    const { text } = event;
    if (event.kind === "replica") return this.ofReplica(event);
    if (event.kind === "uncertified")
      return { text, uncertified: { host: event.host, reason: event.reason } };
    if (event.kind === "no-room") return { text, isRoutine: true, lacksRoom: true };
    const awaitsRouters = event.kind === "stable" && event.awaitsRouters;
    return { text, isRoutine: true, step: awaitsRouters ? "waiting for the routers" : undefined };
  }

  /** The phase of the service is that of the first replica that does not run. */
  private ofReplica({ replica, state, of, text }: WaitEvent & { kind: "replica" }): StepEvent {
    if (state === "other") return { text };
    const hasEnded = state === "absent" && (this.states.get(replica) ?? "queued") !== "queued";
    const own = hasEnded ? "has ended" : REPLICA_STEPS[state];
    this.states.set(replica, state);
    if (own === undefined) this.steps.delete(replica);
    else this.steps.set(replica, own);
    const count = [...this.states.values()].filter((one) => one === "running" || one === "completed").length;
    const [first = "starting"] = this.steps.values();
    const step =
      count >= of
        ? "checking that it stays up"
        : count === 0
          ? first
          : `${first} (${count} of ${of} replicas run)`;
    if (state === "completed") return { text, step, result: "completed" };
    return { text, step, isRoutine: true, running: state === "running" ? replica : undefined };
  }
}
