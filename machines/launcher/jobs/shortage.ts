/** Explains why a job would wait forever. Other runs, and the second task of a replica during an update, free their capacity anyway. */
import type { TaskInfo } from "../../runtime/model/definition";
import { type Agent, type View } from "../../runtime/model/view";
import { inUse, type Service } from "../model/declared";
import { amountOf } from "../model/capacity";

type Resources = TaskInfo["resources"];

const SIZES = [
  { name: "mem", unit: "MiB", property: "memoryMiB" },
  { name: "cpus", unit: "CPUs", property: "cpus" },
] as const;

type Size = (typeof SIZES)[number];

/** Number of agents, and of services on each, that a message names. */
const NAMED = 3;

/** An agent with the replicas that run on it. */
export interface Occupied extends Agent {
  readonly replicas: readonly { readonly service: string; readonly resources: Resources }[];
}

/** Puts each replica that runs on the agent of its newest task, with the size that it has once its update is over. */
export function occupiedAgents({ agents, tasks }: View, services: readonly Service[]): Occupied[] {
  const live = tasks
    .filter(({ isLive, isRun }) => isLive && !isRun)
    .sort((a, b) => a.generation - b.generation);
  const places = new Map(live.map(({ replica, agent }) => [replica, agent]));
  const replicas = services
    .map(inUse)
    .filter(({ isStopped }) => !isStopped)
    .flatMap(({ installed, wanted }) => installed.filter(({ id }) => wanted.some((one) => one.id === id)));
  const byAgent = Map.groupBy(replicas, ({ replica }) => places.get(replica) ?? "");
  return agents.map((agent) => ({ ...agent, replicas: byAgent.get(agent.id) ?? [] }));
}

/** Whether an agent has the volumes, the group and the level that a job asks for. */
export function mayRun({ resources }: Agent, needs: Resources): boolean {
  return needs.every(({ name }) => name in resources);
}

/** Says why a job does not fit, and how to fix that. Undefined if it fits, or if the agent of its volumes is away. */
export function shortageOf(needs: Resources, agents: readonly Occupied[]): string | undefined {
  const group = needs.find(({ name }) => name.startsWith("group-"));
  if (group !== undefined && !agents.some((agent) => mayRun(agent, [group])))
    return `the group "${group.name.slice("group-".length)}" has no agent. Add one, or change its 'agentGroup'`;

  const suitable = agents.filter((agent) => mayRun(agent, needs));
  const lacks = (agent: Occupied, size: Size): boolean => leftOn(agent, size) < amountOf(needs, size.name);
  const scarce = SIZES.filter((size) => suitable.some((agent) => lacks(agent, size)));
  const [first] = scarce;
  if (first === undefined || suitable.some((agent) => !scarce.some((size) => lacks(agent, size))))
    return undefined;

  const each = (text: (size: Size) => string): string => scarce.map(text).join(" and ");
  const capacities = suitable
    .sort((a, b) => leftOn(b, first) - leftOn(a, first))
    .map((agent) => `${agent.hostname} has ${each((size) => capacityText(agent, size))}`);
  const needed = each((size) => `${amountOf(needs, size.name)} ${size.unit}`);
  return (
    `it needs ${needed}, but ${firstOf(capacities)}. ` +
    `Lower ${each(({ property }) => `'${property}'`)} of the job or of services there, or use a larger machine`
  );
}

/** Such as `96 of 1200 MiB left (db reserves 976, web 128)`. */
function capacityText(agent: Occupied, size: Size): string {
  const users = [...Map.groupBy(agent.replicas, ({ service }) => service)]
    .map(([service, replicas]) => ({ service, amount: sum(replicas, size) }))
    .sort((a, b) => b.amount - a.amount)
    .map(({ service, amount }, index) => `${service}${index === 0 ? " reserves" : ""} ${amount}`);
  const left = `${leftOn(agent, size)} of ${agent.resources[size.name]} ${size.unit} left`;
  return users.length === 0 ? left : `${left} (${firstOf(users)})`;
}

function firstOf(items: readonly string[]): string {
  if (items.length <= NAMED + 1) return items.join(", ");
  return `${items.slice(0, NAMED).join(", ")}, and ${items.length - NAMED} more`;
}

function leftOn({ resources, replicas }: Occupied, size: Size): number {
  return Math.max(0, rounded(Number(resources[size.name]) - sum(replicas, size)));
}

function sum(tasks: readonly { readonly resources: Resources }[], { name }: Size): number {
  return rounded(tasks.reduce((total, { resources }) => total + amountOf(resources, name), 0));
}

/** Mesos counts thousandths. */
function rounded(amount: number): number {
  return Math.round(amount * 1000) / 1000;
}
