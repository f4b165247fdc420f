import type { ServerResponse } from "node:http";
import type { ClusterEvent, Message } from "../cluster-event";
import type { RunningCluster } from "../running-cluster";

/** Path at which frameworks subscribe and send their calls. */
export const SCHEDULER_PATH = "/api/v1/scheduler";

/** Header that names the connection to which a call of a framework belongs. */
export const STREAM_HEADER = "mesos-stream-id";

/** Interval of the heartbeats to a subscribed framework, in milliseconds. */
const HEARTBEAT_MS = 15_000;

/** The parts of a real scheduler's `SUBSCRIBE` that are used here. The simulated mesos-execute sends calls of its own. */
export interface SchedulerCall {
  readonly type: "SUBSCRIBE";
  readonly framework_id?: { readonly value: string };
  readonly subscribe: {
    readonly suppressed_roles?: readonly string[];
    readonly framework_info: {
      readonly name: string;
      readonly user: string;
      readonly principal?: string;
      readonly checkpoint?: boolean;
      readonly capabilities?: readonly { readonly type: string }[];
      /** Seconds. */
      readonly failover_timeout?: number;
    };
  };
}

/** A framework's request to subscribe. */
export type Subscription = Omit<Extract<ClusterEvent, { kind: "subscribe" }>, "kind" | "process">;

/** How the leader's messages are written to a connection. */
export interface StreamFormat {
  readonly heartbeat: string;
  encode(message: Message): string;
  /** Whether the leader closes the connection after an error. */
  readonly endsWithError: boolean;
}

/**
 * The format that a real scheduler receives: events in JSON, each after its length. Offers and updates are sent as heartbeats.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/docs/scheduler-http-api.md#recordio-response-format-1
 */
export const RECORD_IO: StreamFormat = {
  heartbeat: record({ type: "HEARTBEAT" }),
  endsWithError: true,
  encode(message: Message): string {
    if (message.kind === "error") return record({ type: "ERROR", error: { message: message.text } });
    if (message.kind !== "subscribed") return this.heartbeat;
    return record({ type: "SUBSCRIBED", subscribed: { framework_id: { value: message.framework } } });
  },
};

/** Whether a request is a call to subscribe as a real scheduler sends it. */
export function isSchedulerCall(body: unknown): body is SchedulerCall {
  const call = body as Partial<SchedulerCall> | null;
  return call?.type === "SUBSCRIBE" && call.subscribe?.framework_info !== undefined;
}

/** The framework in a call to subscribe, as our masters describe it. */
export function subscriptionOf({ framework_id: id, subscribe }: SchedulerCall): Subscription {
  const {
    name,
    user,
    principal,
    checkpoint = false,
    capabilities = [],
    failover_timeout: failoverSec,
  } = subscribe.framework_info;
  const partitionAware = capabilities.some(({ type }) => type === "PARTITION_AWARE");
  return {
    framework: id?.value,
    info: { name, user, role: "*", principal, checkpoint, partitionAware, failoverSec },
    suppressed: subscribe.suppressed_roles?.includes("*"),
  };
}

/** Starts the answer to a subscription. Returns the function that sends a message on it. */
export function openStream(response: ServerResponse, format: StreamFormat): (message: Message) => void {
  response.writeHead(200, { "Content-Type": "application/json", [STREAM_HEADER]: "1" });
  const write = (text: string): void => void (response.writableEnded || response.write(text));
  const heartbeat = setInterval(() => write(format.heartbeat), HEARTBEAT_MS);
  response.on("close", () => clearInterval(heartbeat));
  return (message) => {
    if (message.kind !== "closed") write(format.encode(message));
    if (message.kind === "closed" || (message.kind === "error" && format.endsWithError)) response.end();
  };
}

/** Subscribes a framework, and sends it the leader's messages until either side closes the connection. */
export function serveSubscription(
  cluster: RunningCluster,
  subscription: Subscription,
  response: ServerResponse,
  format: StreamFormat = RECORD_IO,
): void {
  const process = cluster.connect(openStream(response, format));
  response.on("close", () => cluster.disconnect(process));
  cluster.happen({ kind: "subscribe", process, ...subscription });
}

function record(event: object): string {
  const text = JSON.stringify(event);
  return `${Buffer.byteLength(text)}\n${text}`;
}
