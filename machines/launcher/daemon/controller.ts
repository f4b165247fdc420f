/** The interface between the reconcile loop and its controllers: for services, jobs, routes, events and more. */
import type { ClusterEvent } from "../../protocol/requests/logs";
import type { TaskId } from "../../runtime/model/ids";
import type { MasterState } from "../../runtime/model/mesos-json";
import type { Leader, Task, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { Service } from "../model/declared";
import type { VolumeClaims } from "./volume-claims";

/** A status update of a task that this launcher has started or taken over. The same update may come more than once. */
export interface Update extends TaskId {
  readonly framework: string;
  /** The id of its agent. */
  readonly agent?: string;
  readonly state: string;
  readonly reason?: string;
  readonly message?: string;
  readonly healthy?: boolean;
  /** The resources whose limit the task has exceeded, as text. */
  readonly limitation?: string;
}

export interface LaunchRequest {
  /** The definition as JSON, with the task's id and the values of its secrets. */
  readonly definition: string;
  readonly task: TaskId;
  /** The leader whose view led to this start. The task is sent to no other. */
  readonly leader: Leader;
  /** Called when the request reaches the front of the queue, which may take long, and in each pass until the task is submitted. */
  isStillWanted(): boolean;
  /** Gets each line of `mesos-execute` that is not part of an update. */
  line?(text: string): void;
}

export type LaunchResult =
  /** `mesos-execute` has sent the task to Mesos, which may still refuse or lose it. */
  | { readonly kind: "submitted"; readonly framework: string; readonly agent: string }
  /** It is no longer wanted, or the leader has changed. */
  | { readonly kind: "cancelled" }
  | { readonly kind: "no-master" | "no-offer" }
  | { readonly kind: "ended"; readonly code: number; readonly lastLine: string };

export type RunResult =
  | Exclude<LaunchResult, { kind: "submitted" }>
  /** It has ended with this update, in whatever state. */
  | { readonly kind: "finished"; readonly update: Update }
  /** It timed out or vanished. Its framework is torn down. */
  | { readonly kind: "late" };

/** The functions that the reconcile loop offers to its controllers. */
export interface Launcher {
  readonly host: Host;
  /** The latest view. */
  readonly view: View;
  /** The response from which that view was made. */
  readonly state?: MasterState;
  /** Whether this host may start and end tasks now: it leads by a recent view, and no `mesos-execute` of an earlier process is left. */
  readonly leads: boolean;
  readonly services: ReadonlyMap<string, Service>;
  /** The volumes of the services and jobs that are being started. */
  readonly claims: VolumeClaims;
  /** A view that was requested from the leader after this call. */
  refresh(): Promise<View>;
  /** Schedules a pass, in which all controllers reconcile. */
  wake(): void;
  /** Reads the files of a service or job again. */
  reload(name: string): void;
  /** Starts a task by `mesos-execute`. One looks for an offer at a time, in the order of the calls. */
  launch(request: LaunchRequest): Promise<LaunchResult>;
  /** The same, and waits until the task has ended. */
  runToEnd(request: LaunchRequest, limitSec: number): Promise<RunResult>;
  /** Reports to all controllers why a task does not start, for reasons that Mesos never sees. */
  hinder(task: TaskId, why: string): void;
  /** Records an event that no view or update shows. */
  note(event: ClusterEvent): void;
  /** Ends a task with its framework at once, unless that is under way. Call it in each pass until the task has left the view. */
  end(task: Task, why: string): void;
}

export interface Controller {
  /**
   * Compares the desired state with the view, and acts. Each new view and each event calls it, so slow work must run in the background.
   *
   * @returns within how many seconds it needs the next pass and the next view, if that is sooner than usual
   */
  reconcile(): PollIntervals | undefined;
  /** The files of a service or job have changed; of all, if there is no name. */
  reload?(name?: string): void;
  /** Whether this controller manages tasks of this name. Only their frameworks are taken over. */
  owns?(name: string): boolean;
  /** An update has come. It is acknowledged afterwards. */
  update?(update: Update): void;
  /** This launcher, or a command on its host, ends a task. */
  ending?(task: Task, why: string): void;
  /** A task cannot start, for a reason that Mesos never sees. It is called once for each change of the reason. */
  hindered?(task: TaskId, why: string): void;
  /** Another controller has seen an event. */
  noted?(event: ClusterEvent): void;
}

/** The longest waits that a controller accepts, in seconds. The loop takes the shortest of all. */
export interface PollIntervals {
  /** Until the next pass. */
  readonly reconcileSec?: number;
  /** Until the next request for the state of Mesos. */
  readonly viewSec?: number;
}
