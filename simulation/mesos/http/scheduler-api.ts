import { createHash, randomUUID } from "node:crypto";
import type { ServerResponse } from "node:http";
import type { ClusterEvent, Message } from "../cluster-event";
import type { ClusterState, FrameworkInfo } from "../cluster-state";
import { MESSAGES } from "../messages";
import type { RunningCluster } from "../running-cluster";
import { type ApiResponse, STREAM_HEADER, type Subscription, textResponse } from "./response";
import type { JsonObject } from "./json";
import { statusV1 } from "./task-json";

/** Path at which frameworks subscribe and send their calls. */
export const SCHEDULER_PATH = "/api/v1/scheduler";

/** Interval of the heartbeats to a subscribed framework, in seconds. */
export const HEARTBEAT_SEC = 15;

interface Value {
  readonly value: string;
}

/** The parts of a real scheduler's calls that are used here. The simulated mesos-execute sends calls of its own. */
interface SchedulerCall {
  readonly type?: string;
  readonly framework_id?: Value;
  readonly subscribe?: {
    readonly suppressed_roles?: readonly string[];
    readonly framework_info?: {
      readonly name: string;
      readonly user: string;
      readonly principal?: string;
      readonly checkpoint?: boolean;
      readonly capabilities?: readonly { readonly type: string }[];
      /** Seconds. */
      readonly failover_timeout?: number;
      readonly labels?: { readonly labels?: FrameworkInfo["labels"] };
    };
  };
  readonly acknowledge?: { readonly agent_id?: Value; readonly task_id?: Value; readonly uuid?: string };
}

/** How the leader's messages are written to a connection. */
export interface StreamFormat {
  readonly heartbeat: string;
  encode(message: Message): string;
  /** Whether the leader closes the connection after an error. */
  readonly endsWithError: boolean;
}

const HEARTBEAT = record({ type: "HEARTBEAT" });

/**
 * The format that a real scheduler receives: events in JSON, each after its length. Offers are not simulated, and are sent as heartbeats.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/docs/scheduler-http-api.md#recordio-response-format-1
 */
export const RECORD_IO: StreamFormat = {
  heartbeat: HEARTBEAT,
  endsWithError: true,
  encode: (message) => record(schedulerEvent(message)) + (message.kind === "subscribed" ? HEARTBEAT : ""),
};

/** A message of the leader as an event of the scheduler API. */
export function schedulerEvent(message: Message): JsonObject {
  if (message.kind === "error") return { type: "ERROR", error: { message: message.text } };
  if (message.kind === "update") return { type: "UPDATE", update: { status: statusV1(message) } };
  if (message.kind !== "subscribed") return { type: "HEARTBEAT" };
  const subscribed = {
    framework_id: { value: message.framework },
    heartbeat_interval_seconds: HEARTBEAT_SEC,
  };
  return { type: "SUBSCRIBED", subscribed };
}

/** Whether a request is a call as a real scheduler sends it. */
export function isSchedulerCall(body: unknown): boolean {
  return (body as SchedulerCall | null)?.type !== undefined;
}

/**
 * Answers a real scheduler's call to the leader. Only `SUBSCRIBE` and `ACKNOWLEDGE` are simulated.
 *
 * @param stream the header `Mesos-Stream-Id`
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/http.cpp `Master::Http::scheduler`
 */
export function schedulerCall(body: unknown, stream: string | undefined, state: ClusterState): ApiResponse {
  const call = (body ?? {}) as SchedulerCall;
  if (call.type === "SUBSCRIBE")
    return stream === undefined ? subscribe(call) : textResponse(400, MESSAGES.needlessStream);
  if (call.type !== "ACKNOWLEDGE") return { status: 501 };
  const { agent_id: agent, task_id: task, uuid } = call.acknowledge ?? {};
  if (call.framework_id === undefined) return incomplete("framework_id");
  if (agent === undefined || task === undefined || uuid === undefined) return incomplete("acknowledge");
  const framework = call.framework_id.value;
  const event: ClusterEvent = { kind: "acknowledge", framework, task: task.value, uuid };
  return streamRefusal(state, framework, stream) ?? { status: 202, event };
}

/** The answer to a call that does not come from the process that is subscribed for a framework. */
export function streamRefusal(
  state: ClusterState,
  id: string,
  stream: string | undefined,
): ApiResponse | undefined {
  const framework = state.frameworks.find((other) => other.id === id);
  if (framework === undefined) return textResponse(400, MESSAGES.noSuchFramework);
  if (framework.process === undefined) return textResponse(403, MESSAGES.notSubscribed);
  if (stream === undefined) return textResponse(400, MESSAGES.noStream);
  const isCurrent = stream === streamId(state, framework.process);
  return isCurrent ? undefined : textResponse(400, MESSAGES.otherStream(stream, id));
}

/** Answers a subscription with an error, without subscribing it. */
export function refuseSubscription(response: ServerResponse, format: StreamFormat, text: string): void {
  response.writeHead(200, { "Content-Type": "application/json", [STREAM_HEADER]: randomUUID() });
  response.end(format.encode({ kind: "error", text }));
}

/** Subscribes a framework, and sends it the leader's messages until either side closes the connection. */
export function serveSubscription(
  cluster: RunningCluster,
  subscription: Subscription,
  response: ServerResponse,
  format: StreamFormat = RECORD_IO,
): void {
  const write = (text: string): void => void (response.writableEnded || response.write(text));
  const process = cluster.connect((message) => {
    if (message.kind === "closed") return void (message.orderly ? response.end() : response.destroy());
    write(format.encode(message));
    if (message.kind === "error" && format.endsWithError) response.end();
  });
  const heartbeat = setInterval(() => write(format.heartbeat), HEARTBEAT_SEC * 1000);
  response.writeHead(200, {
    "Content-Type": "application/json",
    [STREAM_HEADER]: streamId(cluster.state, process),
  });
  response.on("close", () => {
    clearInterval(heartbeat);
    cluster.disconnect(process);
  });
  cluster.happen({ kind: "subscribe", process, ...subscription });
}

function subscribe({ framework_id: id, subscribe: requested }: SchedulerCall): ApiResponse {
  if (requested?.framework_info === undefined) return incomplete("subscribe");
  const { name, user, principal, checkpoint = false, capabilities = [], ...rest } = requested.framework_info;
  const partitionAware = capabilities.some(({ type }) => type === "PARTITION_AWARE");
  const changeable = {
    name,
    partitionAware,
    failoverSec: rest.failover_timeout,
    labels: rest.labels?.labels,
  };
  const subscription = {
    framework: id?.value,
    info: { user, role: "*", principal, checkpoint, ...changeable },
    suppressed: requested.suppressed_roles?.includes("*"),
  };
  return { status: 200, subscription };
}

function incomplete(field: string): ApiResponse {
  return textResponse(400, MESSAGES.incompleteSchedulerCall(field));
}

/** Id of a connection. It has the form of a UUID, and no other leader has the same. */
export function streamId({ leader }: ClusterState, process: number): string {
  const digits = createHash("md5").update(`${leader?.id} ${process}`).digest("hex");
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

function record(event: object): string {
  const text = JSON.stringify(event);
  return `${Buffer.byteLength(text)}\n${text}`;
}
