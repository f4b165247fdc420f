import { randomUUID } from "node:crypto";
import { sha256 } from "../../lib/contracts/hash";
import { type Agent, emptyCluster, type Framework, type Status } from "../../simulation/mesos/cluster-state";
import { stateJson } from "../../simulation/mesos/http/state-json";
import { parseResources } from "../../simulation/mesos/resources";
import type { TaskInfo } from "../../simulation/mesos/task-info";

/** The number of agents, of tasks and of routes. */
export const SIZE = 1000;

export const LEADER = "127.0.0.2";
export const GENERATION = "20260101000000";

export const LEADER_ID = "5f1c7a52-6d0e-4b7b-9a53-0c6f2f6b1d44";
const BEGIN = 1_767_225_600;
export const PORT = 3000;
const NUMBERS = Array.from({ length: SIZE }, (_, number) => number);

/** Labels of a task, without the prefix of ours. */
export type Labels = Readonly<Record<string, string>>;

/** The address with this number in a network of 16 bits. */
export const address = (prefix: string, number: number): string => `${prefix}.${number >> 8}.${number & 255}`;

/** `/state` of a cluster with one task on each agent. */
export function largeState(): string {
  const leader = { address: LEADER, id: LEADER_ID, startedAt: BEGIN, electedAt: BEGIN };
  const agents = NUMBERS.map(agent);
  const frameworks = agents.map((one, number) => framework(one, number));
  return JSON.stringify(stateJson({ ...emptyCluster(1), agents, frameworks }, leader, "bench"));
}

/** Its agents, each with the framework of its task. */
export function largeCluster(): { readonly agent: Agent; readonly framework: Framework }[] {
  return NUMBERS.map(agent).map((one, number) => ({ agent: one, framework: framework(one, number) }));
}

/** The hash of a service's definition. */
export const hashOf = (name: string): string => sha256(name);

function agent(number: number): Agent {
  return {
    id: `${LEADER_ID}-S${number}`,
    machine: `agent-${number}`,
    address: address("10.0", number),
    total: parseResources("cpus:2;mem:6144;disk:20000;ports:[31000-32000]"),
    registeredAt: BEGIN,
  };
}

/** The framework of the task with this number, which runs on an agent. */
export function framework({ id: agent, machine }: Agent, number: number, labels: Labels = {}): Framework {
  const id = `${LEADER_ID}-${String(number).padStart(4, "0")}`;
  const container = { address: address("10.32", number), network: "weave", pid: 1 };
  const source = "SOURCE_EXECUTOR";
  const statuses: Status[] = [
    { state: "TASK_STARTING", source, container, at: BEGIN + 0.123456 },
    { state: "TASK_RUNNING", source, container, at: BEGIN + 2.123456, healthy: true },
  ];
  const info = taskInfo(`app${number}`, agent, labels);
  const resources = parseResources("cpus:0.2;mem:256");
  const task = { info, framework: id, agent, machine, resources, container: randomUUID(), statuses };
  return {
    id,
    process: number,
    active: true,
    recovered: false,
    suppressed: true,
    refused: {},
    registeredAt: BEGIN,
    unregisteredAt: 0,
    unreachable: [],
    completed: [],
    info: { user: "root", role: "*", principal: "launcher", checkpoint: true, partitionAware: true },
    tasks: [{ ...task, state: "TASK_RUNNING" }],
  };
}

export function taskInfo(name: string, agent: string, more: Labels): TaskInfo {
  const labels = { update: "START_FIRST", definition: hashOf(name), ...more };
  return {
    name,
    task_id: { value: `${name}-1-${GENERATION}` },
    agent_id: { value: agent },
    container: {
      type: "MESOS",
      hostname: name,
      mesos: { image: { type: "DOCKER", docker: { name: `example/${name}:1.0.0` } } },
      network_infos: [{ name: "weave" }],
    },
    health_check: { type: "HTTP", http: { scheme: "http", port: PORT, path: "/health" } },
    labels: { labels: Object.entries(labels).map(([key, value]) => ({ key: `cdktf-mesos:${key}`, value })) },
    discovery: { name, ports: { ports: [{ number: PORT }] } },
  };
}
