import { type Agent, isLive, type Task } from "../cluster-state";
import { ApiResponse, ApiRequest, jsonResponse, NOT_FOUND } from "./response";
import { memoized } from "../../../lib/contracts/memoized";
import type { Resources } from "../resources";
import { isQueued } from "./executor-json";
import type { JsonObject } from "./json";
import { AGENT_PORT, MESOS_RELEASE } from "./mesos-release";
import { agentMetrics } from "./metrics";
import { jsonCall } from "./operator-api";
import { amountsJson } from "./resources-json";
import { downloadSandboxFile, LocateFile, readSandboxFile } from "./sandbox-file";
import { taskV1Json } from "./task-json";

/** Data about an agent that it returns over HTTP. */
export interface AgentView extends Pick<Agent, "id" | "address" | "total" | "attributes"> {
  /** Host of the master with which it is registered, if known. */
  readonly master?: string;
  /** Whether it has found a leading master. @default whether it has an id */
  readonly hasMaster?: boolean;
  /** Frameworks with tasks on it, if known. */
  readonly frameworks?: readonly JsonObject[];
  /** Frameworks that have had tasks on it, if known. */
  readonly completedFrameworks?: readonly JsonObject[];
  /** Resources of each running task, if known. */
  readonly running?: readonly Resources[];
  /** Its tasks, if known. */
  readonly tasks?: AgentTasks;
}

/** The tasks that an agent knows. */
export interface AgentTasks {
  /** Those that have an executor, whether they have ended or not. */
  readonly current: readonly Task[];
  /** The last ones whose executor is gone. One that was shut down keeps the state that it had before. */
  readonly completed: readonly Task[];
}

/**
 * Answers a request to an agent.
 *
 * @param locate finds files in the sandboxes of its tasks
 */
export function respondAsAgent(request: ApiRequest, agent: AgentView, locate: LocateFile): ApiResponse {
  const { pathname, searchParams } = new URL(request.url, "http://agent");
  switch (pathname.replace(/^\/slave\(1\)(?=\/)/, "")) {
    case "/health":
      return { status: 200 };
    case "/version":
      return jsonResponse({ version: MESOS_RELEASE.version });
    case "/state":
      return jsonResponse({
        version: MESOS_RELEASE.version,
        id: agent.id,
        pid: `slave(1)@${agent.address}:${AGENT_PORT}`,
        hostname: agent.address,
        attributes: agent.attributes ?? {},
        master_hostname: agent.master,
        resources: amountsJson(agent.total),
        frameworks: agent.frameworks,
        completed_frameworks: agent.completedFrameworks,
      });
    case "/api/v1":
      return jsonCall(request, (call) =>
        (call as { type?: string }).type === "GET_TASKS"
          ? jsonResponse(agentTasksJson(agent.tasks))
          : { status: 501 },
      );
    case "/metrics/snapshot":
      return jsonResponse(agentMetrics(agent.hasMaster ?? agent.id !== "", agent.total, agent.running ?? []));
    case "/files/read":
      return readSandboxFile(locate, searchParams);
    case "/files/download":
      return downloadSandboxFile(locate, searchParams);
    default:
      return NOT_FOUND;
  }
}

const agentTaskJson = memoized((task: Task) => taskV1Json(task, "*"));

/**
 * An agent's answer to `GET_TASKS`.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/http.cpp `Http::jsonifyGetTasks`
 */
export function agentTasksJson(
  { current, completed }: AgentTasks = { current: [], completed: [] },
): JsonObject {
  const json = (tasks: readonly Task[]) => tasks.map(agentTaskJson);
  return {
    type: "GET_TASKS",
    get_tasks: {
      queued_tasks: json(current.filter(isQueued)),
      launched_tasks: json(current.filter((task) => isLive(task) && !isQueued(task))),
      terminated_tasks: json(current.filter((task) => !isLive(task))),
      completed_tasks: json(completed),
    },
  };
}
