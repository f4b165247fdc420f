import { COMPLETIONS_ASSET } from "../../../../launcher/completions/shared-file";
import type { Mesos, Subscription, SubscriptionListener } from "../../../../launcher/system/ports";
import type { Process } from "../world/machine";
import { request } from "../world/network";
import type { Agent } from "./agent";
import { agentState, agentTasks, masterState, masterTasks } from "./answers";
import type { Cluster } from "./cluster";
import type { Master } from "./master";
import { Stream } from "./stream";
import type { FrameworkInfo } from "./task";

interface Call {
  readonly type: string;
  readonly framework_id: { readonly value: string };
  readonly subscribe?: { readonly framework_info: FrameworkInfo };
  readonly acknowledge?: { readonly uuid: string };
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
    state: () => askLeader(masterState),
    tasks: () => askLeader(masterTasks),
    agentState: (endpoint) => askAgent(endpoint, agentState),
    agentTasks: (endpoint) => askAgent(endpoint, agentTasks),
    read(endpoint, path) {
      if (path === "/monitor/statistics") return askAgent(endpoint, (agent) => statistics(cluster, agent));
      if (!path.endsWith(COMPLETIONS_ASSET)) return askAgent(endpoint, () => undefined);
      const machine = cluster.machineAt(endpoint);
      return request(process, machine, () => cluster.completions.get(machine)?.());
    },
    async tearDown(endpoint, framework) {
      cluster.world.note(process.machine.name, `${process.args[0]} tears down ${framework}`);
      return (await ask(endpoint, (master) => master.remove(framework, "teardown")))?.result ?? false;
    },
    changeAgent: async (type, agent) =>
      (await askLeader((master) => master.changeAgent(type, agent))) ?? false,
    subscribe: (endpoint, call, to) => subscribe(cluster, process, endpoint, call as Call, to),
  };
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
  call: Call,
  to: SubscriptionListener,
): Subscription {
  const machine = cluster.machineAt(endpoint);
  const master = cluster.leaderOn(machine);
  const id = call.framework_id.value;
  const isReached = machine !== undefined && process.machine.reaches(machine);
  if (!process.isAlive || master === undefined || !isReached || call.subscribe === undefined)
    return { call: async () => false, close: process.after(isReached ? 0.005 : 2, () => to.closed()) };
  const info = call.subscribe.framework_info;
  const stream = new Stream(process, master.process, to);
  stream.toMaster(() => {
    cluster.world.note(master.id, `${process.args[0]} of ${process.machine.name} subscribes to ${id}`);
    const task = master.subscribe(stream, info, id)?.listed?.task;
    if (task !== undefined) task.wasHeld = true;
  });
  const answer = ({ type, acknowledge }: Call): boolean => {
    if (!master.isAlive || master.frameworks.get(id)?.stream !== stream) return false;
    if (acknowledge !== undefined) master.acknowledge(id, acknowledge.uuid);
    else if (type === "RECONCILE") master.reconcile(id);
    else if (type === "TEARDOWN") master.remove(id, "teardown");
    else cluster.world.fail(`the model of Mesos does not know the call ${type}`);
    return true;
  };
  return {
    close: stream.close,
    call: async (next) => (await request(process, machine, () => answer(next as Call))) ?? false,
  };
}
