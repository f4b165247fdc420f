import type { FrameworkInfo, Offer, Status, Task } from "./cluster-state";
import type { Resources } from "./resources";
import type { StatusUpdate } from "./status-update";
import type { TaskInfo } from "./task-info";

export type ClusterEvent =
  | { readonly kind: "masterUp"; readonly address: string; readonly id: string }
  | { readonly kind: "masterDown"; readonly address: string; readonly nextId: string }
  | { readonly kind: "election"; readonly id: string }
  | { readonly kind: "silence"; readonly forSec: number }
  | {
      readonly kind: "agentUp";
      readonly machine: string;
      readonly address: string;
      readonly total: Resources;
      readonly attributes?: Readonly<Record<string, string>>;
    }
  | {
      readonly kind: "agentDown";
      readonly machine: string;
      /** Whether its connection stays open, as when its machine loses power or the network. */
      readonly silently?: boolean;
    }
  | { readonly kind: "agentNoticed"; readonly agent: string; readonly downSince: number }
  | { readonly kind: "agentLost"; readonly agent: string; readonly downSince: number }
  | { readonly kind: "agentBack"; readonly agent: string; readonly leader: string }
  | { readonly kind: "agentMissing"; readonly agent: string; readonly leader: string }
  | { readonly kind: "agentGone"; readonly agent: string }
  | { readonly kind: "agentLeft"; readonly agent: string }
  | { readonly kind: "agentDrain"; readonly agent: string; readonly markGone: boolean }
  | { readonly kind: "agentDeactivate"; readonly agent: string }
  | { readonly kind: "agentReactivate"; readonly agent: string }
  | {
      readonly kind: "subscribe";
      readonly process: number;
      /** Id of the framework that the process was before. */
      readonly framework?: string;
      readonly info: FrameworkInfo;
      /** Whether it wants no offers. */
      readonly suppressed?: boolean;
    }
  | {
      readonly kind: "accept";
      readonly framework: string;
      readonly offer: string;
      readonly task: TaskInfo;
      readonly container: string;
      /** Why the framework may not run it. */
      readonly refusal?: string;
    }
  | {
      readonly kind: "decline";
      readonly framework: string;
      readonly offer: string;
    }
  | { readonly kind: "kill"; readonly framework: string }
  | {
      readonly kind: "status";
      readonly framework: string;
      readonly task: string;
      readonly update: StatusUpdate;
      /**
       * When the agent got it. That is the time of the status, however late the leader receives it.
       *
       * @default - the time of this event
       */
      readonly madeAt?: number;
    }
  /** An update arrives from an agent that queues and repeats its updates itself. `task` is as that agent knows it. */
  | { readonly kind: "update"; readonly task: Task; readonly update: Status }
  | { readonly kind: "acknowledge"; readonly framework: string; readonly task: string; readonly uuid: string }
  /** An agent repeats an update that nobody has acknowledged. */
  | {
      readonly kind: "repeat";
      readonly framework: string;
      readonly task: string;
      /** How many updates of the task the agent had sent when it began to wait. */
      readonly sends: number;
      /** How long it has waited. */
      readonly afterSec: number;
    }
  | { readonly kind: "disconnect"; readonly process: number }
  | { readonly kind: "teardown"; readonly framework: string }
  | { readonly kind: "allocate" };

/** An event and when it happens, in seconds. */
export type Happening = ClusterEvent & { readonly at: number };

/** An offer as its framework sees it. */
export type SeenOffer = Omit<Offer, "framework">;

/** A message from the leader to the process of a framework. */
export type Message =
  | { readonly kind: "subscribed"; readonly framework: string }
  | { readonly kind: "offers"; readonly offers: readonly SeenOffer[] }
  | {
      readonly kind: "update";
      readonly task: string;
      readonly agent?: string;
      /** Id of the task's container. */
      readonly container?: string;
      readonly update: Status;
      /** Present if the update must be acknowledged. */
      readonly uuid?: string;
    }
  | { readonly kind: "error"; readonly text: string }
  /** The leader closed the connection properly, or died. */
  | { readonly kind: "closed"; readonly orderly: boolean };

/** An action that an event requires. */
export type ClusterEffect =
  | { readonly kind: "tell"; readonly process: number; readonly message: Message }
  | {
      readonly kind: "launch";
      readonly machine: string;
      readonly framework: string;
      readonly task: TaskInfo;
    }
  | { readonly kind: "kill"; readonly machine: string; readonly framework: string; readonly task: string }
  /** End every task of the framework there, without status updates. */
  | { readonly kind: "shutdown"; readonly machine: string; readonly framework: string }
  | { readonly kind: "later"; readonly afterSec: number; readonly event: ClusterEvent };
