import { COMPLETIONS_ASSET } from "../../../../machines/launcher/completions/shared-file";
import type {
  AgentState,
  GetTasks,
  MasterState,
  SchedulerEvent,
} from "../../../../machines/runtime/model/mesos-json";
import type { Mesos, Subscription, SubscriptionListener } from "../../../../machines/runtime/system/ports";
import type { Message } from "../../../../simulation/mesos/cluster-event";
import type { ClusterState, Leader, Task } from "../../../../simulation/mesos/cluster-state";
import { agentTasksJson } from "../../../../simulation/mesos/http/agent-api";
import { executorJson } from "../../../../simulation/mesos/http/executor-json";
import { operatorCall } from "../../../../simulation/mesos/http/operator-api";
import { OPERATOR_RESPONSES } from "../../../../simulation/mesos/http/operator-json";
import { schedulerCall, schedulerEvent, streamId } from "../../../../simulation/mesos/http/scheduler-api";
import { stateJson } from "../../../../simulation/mesos/http/state-json";
import { teardown } from "../../../../simulation/mesos/http/teardown";
import { memoized } from "../../../../lib/contracts/memoized";
import type { Process } from "../world/machine";
import { request } from "../world/network";
import type { Agent } from "./agent";
import type { Cluster } from "./cluster";
import type { Master } from "./master";
import { Stream } from "./stream";

const masterState = memoized(
  (state: ClusterState) => stateJson(state, state.leader as Leader, undefined) as unknown as MasterState,
);
const masterTasks = memoized(
  (state: ClusterState) => OPERATOR_RESPONSES.GET_TASKS?.(state).get_tasks as GetTasks,
);
const executorsOf = memoized((task: Task) => [executorJson(task, "*")]);

function agentState({ id, executors, completed }: Agent): AgentState {
  const framework = (list: string, task: Task) => ({ id: task.framework, [list]: executorsOf(task) });
  return {
    id,
    frameworks: [...executors.values()].map(({ known }) => framework("executors", known)),
    completed_frameworks: completed.map(({ known }) => framework("completed_executors", known)),
  };
}

function agentTasks(agent: Agent): GetTasks {
  const current = [...agent.executors.values()].map(({ known }) => known);
  return agentTasksJson({ current, completed: agent.completed.map(({ known }) => known) })
    .get_tasks as GetTasks;
}

/** The port `Mesos` of one process. It looks for the leader in the same order as the real one. */
export function mesosClient(cluster: Cluster, process: Process): Mesos {
  let last: string | undefined;
  const all = [process.machine, ...cluster.machines].map(({ address }) => `${address}:5050`);
  const masters = (): string[] => [...new Set(last === undefined ? all : [last, ...all])];
  const ask = <T>(endpoint: string, answer: (master: Master) => T) => {
    const machine = cluster.machineAt(endpoint);
    return request<{ result?: T; redirect?: string }>(process, machine, () => {
      const master = cluster.leaderOn(machine);
      if (master !== undefined) return { result: answer(master) };
      const named = machine && cluster.hasMajority(machine) ? cluster.elected : undefined;
      return { redirect: named && `${named.machine.address}:5050` };
    });
  };
  const askLeader = async <T>(answer: (master: Master) => T): Promise<T | undefined> => {
    const [queue, asked] = [masters(), new Set<string>()];
    for (let endpoint = queue.shift(); endpoint !== undefined; endpoint = queue.shift()) {
      if (asked.has(endpoint)) continue;
      asked.add(endpoint);
      const { result, redirect } = (await ask(endpoint, answer)) ?? {};
      if (redirect !== undefined) queue.unshift(redirect);
      if (!result) continue;
      last = endpoint;
      return result;
    }
    return (last = undefined);
  };
  const askAgent = <T>(endpoint: string, answer: (agent: Agent) => T): Promise<T | undefined> => {
    const agent = cluster.agentAt(endpoint);
    return request(process, agent?.machine, () => (agent?.answers ? answer(agent) : undefined));
  };
  return {
    masters,
    state: () => askLeader(({ state }) => masterState(state)),
    tasks: () => askLeader(({ state }) => masterTasks(state)),
    agentState: (endpoint) => askAgent(endpoint, agentState),
    agentTasks: (endpoint) => askAgent(endpoint, agentTasks),
    read(endpoint, path) {
      if (path === "/monitor/statistics") return askAgent(endpoint, (agent) => statistics(cluster, agent));
      if (path.includes("/image-health&")) return askAgent(endpoint, (agent) => imageHealth(agent, path));
      if (!path.endsWith(COMPLETIONS_ASSET)) return askAgent(endpoint, () => undefined);
      const machine = cluster.machineAt(endpoint);
      return request(process, machine, () => cluster.completions.get(machine)?.());
    },
    async tearDown(endpoint, framework) {
      cluster.world.note(process.machine.name, `${process.args[0]} tears down ${framework}`);
      return (
        (await ask(endpoint, (master) => master.serve(teardown(master.state, framework))))?.result ?? false
      );
    },
    async changeAgent(type, agent, fields) {
      cluster.world.note(process.machine.name, `${process.args[0]} calls ${type} ${agent}`);
      const body = JSON.stringify({ type, [type.toLowerCase()]: { agent_id: { value: agent }, ...fields } });
      const call = { method: "POST", url: "/api/v1", contentType: "application/json", body };
      return (await askLeader((master) => master.serve(operatorCall(call, master.state)))) ?? false;
    },
    subscribe: (endpoint, call, to) => subscribe(cluster, process, endpoint, call, to),
  };
}

/** The file in which an agent has the result of an image's `HEALTHCHECK`. */
function imageHealth({ executors, completed }: Agent, path: string): string | undefined {
  const { task } =
    [...executors.values(), ...completed].find((one) => path.includes(`/${one.task.framework}/`)) ?? {};
  if (!task?.hasBegun) return undefined;
  const results: Record<string, string> = { plain: "none", sick: "failed\nno database" };
  return JSON.stringify({ data: `${results[task.version.split("-")[0] ?? ""] ?? "passed"}\n` });
}

function statistics({ agents, load, world: { time } }: Cluster, agent: Agent): string {
  const serving = ({ executors }: Agent) =>
    [...executors.values()].flatMap(({ task }) => (task.serves ? task : []));
  const share = load / agents.flatMap(serving).length;
  const usages = serving(agent).map((task) => {
    task.used = { seconds: task.used.seconds + share * (time - task.used.at), at: time };
    return {
      framework_id: task.framework,
      statistics: { timestamp: time, cpus_user_time_secs: task.used.seconds },
    };
  });
  return JSON.stringify(usages);
}

function subscribe(
  cluster: Cluster,
  process: Process,
  endpoint: string,
  call: object,
  to: SubscriptionListener,
): Subscription {
  const machine = cluster.machineAt(endpoint);
  const master = cluster.leaderOn(machine);
  const subscription = master && schedulerCall(call, undefined, master.state).subscription;
  const isReached = machine !== undefined && process.machine.reaches(machine);
  if (!process.isAlive || master === undefined || !isReached || subscription === undefined)
    return { call: async () => false, close: process.after(isReached ? 0.005 : 2, () => to.closed()) };
  const hear = (message: Message): void =>
    message.kind === "closed" ? to.closed() : to.event(schedulerEvent(message) as unknown as SchedulerEvent);
  const stream = new Stream(process, master, hear, () => to.event({ type: "HEARTBEAT" }));
  stream.toMaster(() => {
    const { framework: id = "" } = subscription;
    cluster.world.note(master.id, `${process.args[0]} of ${process.machine.name} subscribes to ${id}`);
    master.subscribe(stream, subscription);
    const task = cluster.tasks.get(id);
    if (task !== undefined && master.framework(id)?.tasks.length) task.wasHeld = true;
  });
  const answer = (next: object): boolean =>
    master.isAlive && master.serve(schedulerCall(next, streamId(master.state, stream.number), master.state));
  return {
    close: stream.close,
    call: async (next) => (await request(process, machine, () => answer(next))) ?? false,
  };
}
