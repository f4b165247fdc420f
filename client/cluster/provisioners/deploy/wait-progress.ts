import type { ReplicaState, WaitEvent } from "../../../../machines/protocol/requests/waits";
import type { ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";
import { REPLICA_PHASES } from "../../wait-lines";

/** Turns the events of the wait for a service into provisioner events. */
export class WaitProgress {
  private readonly states = new Map<string, ReplicaState>();
  /** Phases of the replicas that do not run yet. */
  private readonly phases = new Map<string, string>();

  public eventOf(event: WaitEvent): ProvisionerEvent {
    const { text } = event;
    if (event.kind === "replica") return this.ofReplica(event);
    if (event.kind === "uncertified")
      return { text, uncertified: { host: event.host, reason: event.reason } };
    if (event.kind === "canary") return { text, step: event.phase, isRoutine: event.phase !== undefined };
    if (event.kind === "no-room") return { text, isRoutine: true, lacksRoom: true };
    const awaitsRouters = event.kind === "stable" && event.awaitsRouters;
    return { text, isRoutine: true, step: awaitsRouters ? "waiting for the routers" : undefined };
  }

  /** The phase of the service is that of the first replica that does not run. */
  private ofReplica({ replica, state, of, text }: WaitEvent & { kind: "replica" }): ProvisionerEvent {
    if (state === "other") return { text };
    const hasEnded = state === "absent" && (this.states.get(replica) ?? "queued") !== "queued";
    const own = hasEnded ? "has ended" : REPLICA_PHASES[state];
    this.states.set(replica, state);
    if (own === undefined) this.phases.delete(replica);
    else this.phases.set(replica, own);
    const count = [...this.states.values()].filter((one) => one === "running" || one === "completed").length;
    const [first = "starting"] = this.phases.values();
    const phase =
      count >= of
        ? "checking that it stays up"
        : count === 0
          ? first
          : `${first} (${count} of ${of} replicas run)`;
    if (state === "completed") return { text, step: phase, result: "completed" };
    return { text, step: phase, isRoutine: true, running: state === "running" ? replica : undefined };
  }
}
