import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { FAILOVER_SEC } from "../../../machines/runtime/model/framework-info";
import { isLive, type Task } from "../../../simulation/mesos/cluster-state";
import { respondAsAgent } from "../../../simulation/mesos/http/agent-api";
import { readRequest, sendResponse } from "../../../simulation/mesos/http/response";
import { taskJson, taskV1Json } from "../../../simulation/mesos/http/task-json";
import { MESSAGES } from "../../../simulation/mesos/messages";
import { resourcesOf } from "../../../simulation/mesos/resources";
import { terminalUpdate } from "../../../simulation/mesos/status-update";
import type { TaskInfo } from "../../../simulation/mesos/task-info";
import { updated } from "../../../simulation/mesos/task-status";
import { largeCluster, largeState, LEADER_ID, SIZE } from "../large-cluster";

/** Time until a new framework has an offer, and how long a run takes, in milliseconds. */
const [OFFER_MS, RUN_MS] = [250, 5_000];

/** How many frameworks that have ended a master remembers. */
const REMEMBERED = 50;

/** A call of the scheduler API. */
interface Call {
  readonly type: string;
  readonly framework_id: { readonly value: string };
}

/** Answers for the masters and agents of a large cluster. The parts about its services are made in advance. */
export class BusyCluster {
  /** All runs that its agents have had. */
  readonly runs: Task[] = [];
  agentRequests = 0;
  /** The connection of each run's `mesos-execute`, and that of the launcher which has taken its framework over. */
  private readonly executing = new Map<string, ServerResponse>();
  private readonly subscribed = new Map<string, ServerResponse>();
  private readonly members = largeCluster();
  private readonly state = largeState();
  private readonly services = this.members
    .flatMap(({ framework }) => framework.tasks.map((task) => JSON.stringify(taskV1Json(task, "*"))))
    .join();

  constructor() {
    createServer((request, response) => void this.asMaster(request, response)).listen(5050);
    createServer((request, response) => void this.asAgent(request, response)).listen(5051);
  }

  private async asMaster(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    if (request.url === "/execute") return this.execute(JSON.parse(body) as TaskInfo, response);
    if (request.url === "/api/v1/scheduler") return this.schedule(JSON.parse(body) as Call, response);
    if (request.url === "/teardown") {
      this.subscribed.get(new URLSearchParams(body).get("frameworkId") ?? "")?.end();
      return void response.end();
    }
    const live = this.runs.filter(isLive);
    if (request.url === "/state") {
      const more = live.map((run) => {
        const timeout = this.subscribed.has(run.framework) ? FAILOVER_SEC : 0;
        const tasks = [taskJson(run, "*")];
        return `${JSON.stringify({ id: run.framework, connected: true, failover_timeout: timeout, tasks })},`;
      });
      return void response.end(this.state.replace('"frameworks":[', `$&${more.join("")}`));
    }
    const json = (runs: readonly Task[]) => runs.map((run) => JSON.stringify(taskV1Json(run, "*")));
    const completed = json(this.runs.filter((run) => !isLive(run)).slice(-REMEMBERED));
    response.end(
      `{"get_tasks":{"tasks":[${[this.services, ...json(live)].join()}],"completed_tasks":[${completed.join()}]}}`,
    );
  }

  private schedule({ type, framework_id: { value: framework } }: Call, response: ServerResponse): void {
    if (type !== "SUBSCRIBE") return void response.writeHead(202).end();
    this.subscribed.set(framework, response);
    sendEvent(response, { type: "SUBSCRIBED" });
    this.executing.get(framework)?.end();
  }

  private async asAgent(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.agentRequests++;
    const member = this.members.find(({ agent }) => request.headers.host === `${agent.address}:5051`);
    if (member === undefined) return void response.writeHead(404).end();
    const own = this.runs.filter(({ agent }) => agent === member.agent.id);
    const tasks = {
      current: [...member.framework.tasks, ...own.filter(isLive)],
      completed: own.filter((run) => !isLive(run)),
    };
    const call = await readRequest(request);
    sendResponse(
      response,
      respondAsAgent(call, { ...member.agent, tasks }, (file) => file),
    );
  }

  private async execute(info: TaskInfo, response: ServerResponse): Promise<void> {
    const number = this.runs.length;
    const [framework, agent] = [`${LEADER_ID}-${SIZE + number}`, `${LEADER_ID}-S${(number * 7) % SIZE}`];
    this.executing.set(framework, response);
    response.write(`${MESSAGES.subscribed(framework)}\n`);
    await sleep(OFFER_MS);
    const staging: Task = {
      info,
      framework,
      agent,
      machine: agent,
      container: framework,
      resources: resourcesOf(info),
      state: "TASK_STAGING",
      statuses: [],
    };
    const running = updated(staging, { state: "TASK_RUNNING", source: "SOURCE_EXECUTOR" }, Date.now() / 1000);
    const index = this.runs.push(running) - 1;
    response.write(`${MESSAGES.submitted(info.task_id.value, agent)}\n`);
    await sleep(RUN_MS);
    this.runs[index] = updated(running, terminalUpdate({ code: 0 }, false), Date.now() / 1000);
    const status = {
      task_id: info.task_id,
      agent_id: { value: agent },
      state: "TASK_FINISHED",
      uuid: "AA==",
    };
    const subscriber = this.subscribed.get(framework);
    if (subscriber === undefined) response.end();
    else sendEvent(subscriber, { type: "UPDATE", update: { status } });
  }
}

function sendEvent(response: ServerResponse, event: object): void {
  const json = JSON.stringify(event);
  if (!response.writableEnded) response.write(`${Buffer.byteLength(json)}\n${json}`);
}
