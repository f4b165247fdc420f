import type * as http from "node:http";
import { text as textOf } from "node:stream/consumers";
import type { ClusterEvent } from "../../../../mesos/cluster-event";
import { ClusterState, emptyCluster } from "../../../../mesos/cluster-state";
import { authenticate, Credential } from "../../../../mesos/http/basic-auth";
import {
  type ApiResponse,
  readRequest,
  sendResponse,
  STREAM_HEADER,
  type Subscription,
} from "../../../../mesos/http/response";
import { assetResponse, isAsset, WEBUI_DIR } from "../../../../mesos/http/assets";
import type { JsonObject } from "../../../../mesos/http/json";
import { respondAsMaster } from "../../../../mesos/http/master-api";
import { metricsSnapshot } from "../../../../mesos/http/metrics";
import {
  isSchedulerCall,
  RECORD_IO,
  refuseSubscription,
  SCHEDULER_PATH,
  schedulerCall,
  serveSubscription,
  type StreamFormat,
  streamRefusal,
} from "../../../../mesos/http/scheduler-api";
import { MESSAGES } from "../../../../mesos/messages";
import { sendLine } from "../../wire/json-lines";
import { createServer } from "../../wire/libprocess-tls";
import type { MasterInfo } from "../../zookeeper/master-info";
import { allowed, May } from "../acls";
import { isProven } from "../agent-proof";
import { json, shownFlags } from "../response";
import { LogFile } from "../log-file";
import { AGENT_PATHS, AgentUpdate, Registration } from "../messages";
import { log, now } from "../program";
import { mayHappen, userOf, visibleState } from "../visible-state";
import type { Leader } from "./leader";
import type { MasterFlags } from "./master-flags";
import type { Replica } from "./registry";

/** The format that the simulated mesos-execute receives: a line of JSON for each message. */
const JSON_LINES: StreamFormat = {
  heartbeat: "\n",
  encode: (message) => `${JSON.stringify(message)}\n`,
  endsWithError: false,
};

/** Data from which a master answers requests. */
export interface MasterView {
  readonly startedAt: number;
  readonly flags: MasterFlags;
  readonly info: MasterInfo;
  readonly credentials: readonly Credential[];
  /** Set while this master leads. */
  readonly leader?: Leader;
  /** The leading master according to ZooKeeper. */
  readonly leading?: MasterInfo;
  /** Its copy of the registry, if it shares one with other masters. */
  readonly replica?: Replica;
}

type Realm = "readonly" | "readwrite" | "scheduler";

const NOT_RECOVERED = "Master has not finished recovery";

/** Path of the metrics of a master's process. */
const METRICS_PATH = "/metrics/snapshot";

/** Paths that need no login. */
const OPEN_PATHS = ["/health", "/redirect", "/version"];

/** Answers HTTP requests to a master, and holds the connections of agents and frameworks. */
export function masterServer(view: () => MasterView): http.Server {
  const logFile = new LogFile("master", view().flags.external_log_file);
  return createServer((request, response) => {
    request.socket.setKeepAlive(true, 5000);
    respond(view(), logFile, request, response).catch((error: Error) => {
      log("W", "process.cpp:2740", `Failed to answer ${request.url}: ${error.message}`);
      response.writeHead(500).end(error.message);
    });
  });
}

async function respond(
  view: MasterView,
  logFile: LogFile,
  request: http.IncomingMessage,
  response: http.ServerResponse,
) {
  const url = new URL(request.url ?? "/", "http://master");
  const isAgent = Object.values<string>(AGENT_PATHS).includes(url.pathname);
  const path = isAgent ? url.pathname : url.pathname.replace(/^\/master(?=\/)/, "");
  if (path === "/health") return void response.writeHead(200).end();
  if (isAsset(path)) return sendResponse(response, assetResponse(path));
  const realm = OPEN_PATHS.includes(path) || isAgent ? undefined : realmOf(path);
  const principal = authenticate(request, view.credentials);
  if (realm !== undefined && isProtected(view.flags, realm) && principal === undefined) {
    return void response.writeHead(401, { "WWW-Authenticate": `Basic realm="mesos-master-${realm}"` }).end();
  }
  const may = allowed(view.flags.acls, principal);
  if (logFile.isRequested(url)) return logFile.send(response, may);
  if (path === "/flags") {
    if (!may("view_flags")) return void response.writeHead(403).end();
    return json(response, { flags: shownFlags({ ...view.flags, webui_dir: WEBUI_DIR }) });
  }
  if (path === METRICS_PATH && !may("get_endpoints", path)) return void response.writeHead(403).end();
  if (path === METRICS_PATH) return json(response, metricsOf(view));
  const { leader } = view;
  if (!isAgent && path !== SCHEDULER_PATH) return fromApi(view, may, request, response);
  if (leader === undefined) return redirect(view, request, response);
  if (isAgent) return fromAgent(view, leader, path, request, response);
  return fromFramework(leader, { principal, may }, request, response);
}

function realmOf(path: string): Realm {
  if (path === SCHEDULER_PATH) return "scheduler";
  return path === "/api/v1" || path === "/teardown" ? "readwrite" : "readonly";
}

function isProtected(flags: MasterFlags, realm: Realm): boolean {
  return {
    readonly: flags.authenticate_http_readonly ?? false,
    readwrite: flags.authenticate_http_readwrite ?? false,
    scheduler: flags.authenticate_http_frameworks ?? false,
  }[realm];
}

function redirect(
  { leading, info }: MasterView,
  { url }: http.IncomingMessage,
  response: http.ServerResponse,
) {
  if (leading === undefined) return void response.writeHead(503).end(MESSAGES.noLeader);
  if (leading.pid === info.pid) return void response.writeHead(503).end(NOT_RECOVERED);
  response.writeHead(307, { Location: `//${leading.hostname}:${leading.port}${url}` }).end();
}

/** Answers from the model's API: a leading master with the cluster's state, any other with only itself and the leader. */
async function fromApi(
  view: MasterView,
  may: May,
  request: http.IncomingMessage,
  response: http.ServerResponse,
) {
  const { leader, leading, info, flags } = view;
  const { url = "/" } = request;
  // The real master redirects to itself as soon as it is elected, also before it has read its registry: `Master::Http::redirect`.
  if (leader === undefined && leading?.pid === info.pid && !OPEN_PATHS.includes(url)) {
    return void response.writeHead(503).end(NOT_RECOVERED);
  }
  const state = leader?.state ?? followerState(view);
  const apiRequest = await readRequest(request);
  const respondFrom = (known: ClusterState) =>
    respondAsMaster(apiRequest, { state: known, name: flags.cluster, address: info.hostname, now: now() });
  const { event, refused } = respondFrom(state);
  const wanted = event ?? refused;
  if (wanted && !mayHappen(wanted, state, may)) return void response.writeHead(403).end();
  const respond = respondFrom(event ? state : visibleState(state, may));
  if (event) leader?.happen(event);
  sendResponse(response, respond);
}

function metricsOf(view: MasterView): JsonObject {
  const { leader, replica, info, startedAt } = view;
  // the state of a leader is as old as its election, but metrics are those of its process
  const itself = { ...(leader?.state ?? followerState(view)), up: [{ address: info.hostname, startedAt }] };
  const registry = { hasCopy: !replica || replica.status === "VOTING", isRead: leader !== undefined };
  return metricsSnapshot(itself, info.hostname, now(), registry);
}

/** The state that a master knows while another one leads: only itself and the leader. */
function followerState({ leading, info, startedAt }: MasterView): ClusterState {
  const leader = leading && { address: leading.hostname, id: leading.id, startedAt, electedAt: startedAt };
  return { ...emptyCluster(0), up: [{ address: info.hostname, startedAt }], leader };
}

async function fromAgent(
  { flags, credentials }: MasterView,
  leader: Leader,
  path: string,
  request: http.IncomingMessage,
  response: http.ServerResponse,
) {
  const body: unknown = JSON.parse(await textOf(request));
  if (path === AGENT_PATHS.pong) leader.pong((body as { machine: string }).machine);
  else if (path === AGENT_PATHS.update) leader.update(body as AgentUpdate);
  else if (path === AGENT_PATHS.unregister) {
    leader.happen({ kind: "agentLeft", agent: (body as { agent: string }).agent });
  } else {
    const registration = body as Registration;
    if (flags.authenticate_agents && !isProven(registration.proof, credentials)) {
      log(
        "W",
        "master.cpp:6880",
        `Refusing registration of agent at ${registration.address}: it is not authenticated`,
      );
      // an agent that sent no proof gets no answer
      if (registration.proof === undefined) return;
      return void response.writeHead(401).end("Invalid credentials");
    }
    const proven = isProven(registration.proof, credentials) ? registration.proof?.principal : undefined;
    if (!allowed(flags.acls, proven)("register_agents")) {
      const why = MESSAGES.unauthorizedAgent(registration.resources, proven);
      log("W", "master.cpp:6325", `Refusing registration of agent at ${registration.address}: ${why}`);
      return void response.writeHead(403).end(why);
    }
    response.writeHead(200);
    const left = leader.register(registration, {
      send: (message) => sendLine(response, message),
      close: () => response.destroy(),
    });
    return void response.on("close", left);
  }
  response.writeHead(202).end();
}

/**
 * Handles a request of a real scheduler or of the simulated mesos-execute: a subscription, which then receives messages on its
 * connection, or a call of a subscribed framework.
 */
async function fromFramework(
  leader: Leader,
  { principal, may }: { principal?: string; may: May },
  request: http.IncomingMessage,
  response: http.ServerResponse,
) {
  const body: unknown = JSON.parse(await textOf(request));
  const stream = request.headers[STREAM_HEADER]?.toString();
  const isOfficial = isSchedulerCall(body);
  const respond = (isOfficial ? schedulerCall : executeCall)(body, stream, leader.state);
  if (respond.event) leader.happen(authorized(respond.event, leader.state, may));
  if (respond.subscription === undefined) return sendResponse(response, respond);
  const { framework, info, suppressed } = respond.subscription;
  const format = isOfficial ? RECORD_IO : JSON_LINES;
  if (!may("register_frameworks", info.role))
    return refuseSubscription(response, format, MESSAGES.unauthorizedFramework(framework, info.role));
  serveSubscription(leader, { framework, info: { ...info, principal }, suppressed }, response, format);
}

/** Answers the simulated mesos-execute, which sends a subscription or an event as it is. */
function executeCall(body: unknown, stream: string | undefined, state: ClusterState): ApiResponse {
  if (stream === undefined) return { status: 200, subscription: body as Subscription };
  const event = body as Extract<ClusterEvent, { framework: string }>;
  return streamRefusal(state, event.framework, stream) ?? { status: 202, event };
}

/** Adds a refusal to the event if the framework may not run its task. */
function authorized(event: ClusterEvent, { frameworks }: ClusterState, may: May): ClusterEvent {
  const info = frameworks.find(({ id }) => event.kind === "accept" && id === event.framework)?.info;
  if (event.kind !== "accept" || info === undefined) return event;
  const user = userOf(event.task, info);
  if (may("run_tasks", user)) return event;
  return { ...event, refusal: MESSAGES.unauthorizedTask(event.task.task_id.value, event.framework, user) };
}
