import type { ClusterState, Leader } from "../cluster-state";
import { MESSAGES } from "../messages";
import { ApiResponse, ApiRequest, jsonResponse, NOT_FOUND, postOnly, textResponse } from "./response";
import { MASTER_PORT, MESOS_RELEASE } from "./mesos-release";
import { metricsSnapshot } from "./metrics";
import { jsonCall, operatorCall } from "./operator-api";
import { SCHEDULER_PATH, schedulerCall } from "./scheduler-api";
import { frameworksJson, slavesJson, stateJson, tasksJson } from "./state-json";
import { teardown } from "./teardown";

/** Data from which a master answers a request. */
export interface MasterView {
  readonly state: ClusterState;
  /** Name of the cluster, if it has one. */
  readonly name?: string;
  /** Address of the master that is asked. */
  readonly address: string;
  readonly now: number;
}

/** Number of tasks that `/tasks` shows by default. */
const TASK_LIMIT = 100;

/** A request to the leading master. */
interface LeaderRequest {
  readonly request: ApiRequest;
  readonly state: ClusterState;
  readonly leader: Leader;
  readonly name?: string;
  readonly query: URLSearchParams;
}

const LEADER_PATHS: Readonly<Record<string, (request: LeaderRequest) => ApiResponse>> = {
  "/state": ({ state, leader, name }) => jsonResponse(stateJson(state, leader, name)),
  "/slaves": ({ state }) => jsonResponse(slavesJson(state)),
  "/frameworks": ({ state }) => jsonResponse(frameworksJson(state)),
  "/tasks": ({ state, query }) => jsonResponse(tasksJson(state, taskQuery(query))),
  "/teardown": ({ request, state }) =>
    request.method === "POST"
      ? teardown(state, new URLSearchParams(request.body).get("frameworkId") ?? undefined)
      : postOnly(request.method),
  "/api/v1": ({ request, state }) => operatorCall(request, state),
  [SCHEDULER_PATH]: ({ request, state }) =>
    jsonCall(request, (call) => schedulerCall(call, request.stream, state)),
};

/** Answers a request to a master. Has no side effects: an event that must follow is part of the answer. */
export function respondAsMaster(request: ApiRequest, { state, name, address, now }: MasterView): ApiResponse {
  const { pathname, searchParams: query } = new URL(request.url, "http://master");
  // libprocess answers these on every master, whether it leads or not
  if (pathname === "/metrics/snapshot") return jsonResponse(metricsSnapshot(state, address, now));
  if (pathname === "/version") return jsonResponse({ version: MESOS_RELEASE.version });

  const path = pathname.replace(/^\/master(?=\/)/, "");
  if (path === "/health") return { status: 200 };
  const respond = LEADER_PATHS[path];
  if (respond === undefined) return path === "/redirect" ? redirect(state, "") : NOT_FOUND;
  const { leader } = state;
  return leader?.address === address
    ? respond({ request, state, leader, name, query })
    : redirect(state, request.url);
}

function redirect({ leader }: ClusterState, url: string): ApiResponse {
  if (leader === undefined) return textResponse(503, MESSAGES.noLeader);
  return { status: 307, headers: { Location: `//${leader.address}:${MASTER_PORT}${url}` } };
}

function taskQuery(query: URLSearchParams) {
  const number = (name: string, otherwise: number) => {
    const text = query.get(name) ?? "";
    return /^\d+$/.test(text) ? Number(text) : otherwise;
  };
  return {
    task: query.get("task_id") ?? undefined,
    framework: query.get("framework_id") ?? undefined,
    ascending: query.get("order") === "asc",
    limit: number("limit", TASK_LIMIT),
    offset: number("offset", 0),
  };
}
