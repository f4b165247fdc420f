import { labelIn } from "../../runtime/model/definition";
import { parseTaskId } from "../../runtime/model/ids";
import type { AgentJson, Amounts, MasterState, TaskJson } from "../../runtime/model/mesos-json";
import { ROUNDING } from "../model/capacity";

export interface Movable {
  readonly replica: string;
  readonly framework: string;
  /** Whether Mesos keeps the replicas of its service on different agents. */
  readonly isApart: boolean;
}

type Placed = TaskJson & { readonly framework: string };

/** The free resources of another agent, and the services that it runs. */
interface Capacity {
  readonly free: Map<string, number>;
  readonly services: Set<string>;
}

/** The tasks on an agent that may run beside a successor, and that fit on another agent. None if the agent does not answer. */
export function movableTasks({ slaves = [], frameworks = [] }: MasterState, agent: string): Movable[] {
  if (!slaves.some(({ id, active, deactivated }) => id === agent && (active || deactivated))) return [];
  const placed = frameworks
    .flatMap(({ id, tasks = [] }) => tasks.map((task): Placed => ({ ...task, framework: id })))
    .filter(({ state }) => /STAGING|STARTING|RUNNING/.test(state));
  const tasksOn = Map.groupBy(placed, (task) => task.slave_id);
  const others = slaves.filter(({ id, active }) => active && id !== agent);
  const capacities = others.map((other) => capacityOf(other, tasksOn.get(other.id) ?? []));
  const own = (tasksOn.get(agent) ?? []).filter(({ labels }) => labelIn(labels, "definition") !== undefined);
  const movable: Movable[] = [];
  for (const task of own.sort((a, b) => placeInQueue(a) - placeInQueue(b))) {
    const capacity = capacities.find((one) => fits(one, task));
    if (capacity === undefined) continue;
    take(capacity, task.resources);
    capacity.services.add(task.name);
    const replica = parseTaskId(task.id)?.replica ?? task.id;
    if (startsFirst(task)) movable.push({ replica, framework: task.framework, isApart: isApart(task) });
  }
  return movable;
}

/** Tasks that must stop first will need capacity too, and first replicas matter most. */
function placeInQueue(task: TaskJson): number {
  return (startsFirst(task) ? 2 : 0) + (parseTaskId(task.id)?.number === 1 ? 0 : 1);
}

function startsFirst({ state, labels }: TaskJson): boolean {
  return state === "TASK_RUNNING" && labelIn(labels, "update") === "START_FIRST";
}

/** Ports and `spread` are ranges, and the same for all replicas of a service. */
function isApart({ resources = {} }: TaskJson): boolean {
  return Object.values(resources).some((amount) => typeof amount === "string");
}

function numbersIn(amounts: Amounts = {}): [string, number][] {
  return Object.entries(amounts).filter((entry): entry is [string, number] => typeof entry[1] === "number");
}

function capacityOf(agent: AgentJson, tasks: readonly TaskJson[]): Capacity {
  const capacity = {
    free: new Map(numbersIn(agent.resources)),
    services: new Set(tasks.map(({ name }) => name)),
  };
  take(capacity, agent.used_resources);
  return capacity;
}

function take({ free }: Capacity, amounts: Amounts | undefined): void {
  for (const [name, amount] of numbersIn(amounts)) free.set(name, (free.get(name) ?? 0) - amount);
}

function fits({ free, services }: Capacity, task: TaskJson): boolean {
  if (isApart(task) && services.has(task.name)) return false;
  return numbersIn(task.resources).every(([name, amount]) => amount <= (free.get(name) ?? 0) + ROUNDING);
}
