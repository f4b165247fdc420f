/** Finds out whether services can have the numbers of replicas that a user asks for. */
import type { Ranges, Scalar } from "../../runtime/model/definition";
import type { Agent, View } from "../../runtime/model/view";
import { damageText } from "../model/damage";
import { isUpdating, replicaCount, type Service } from "../model/declared";
import { amountOf, hasCapacity, needsText } from "../model/capacity";
import { type VolumeUse, withShares } from "../model/volume-use";

export interface Request {
  readonly service: Service;
  readonly replicas: number;
  readonly use: VolumeUse;
}

type Needs = readonly (Scalar | Ranges)[];

/** A sentence with a fix for each request that cannot be met. */
export function scaleBlockers(requests: readonly Request[], view: View): string[] {
  const refused = requests.flatMap((one) => ruleAgainst(one) ?? []);
  return refused.length > 0 ? refused : capacityShortages(requests, view);
}

function ruleAgainst({ service, replicas, use }: Request): string | undefined {
  const { name, scale, wanted, damaged } = service;
  if (damaged[0] !== undefined) return damageText(damaged[0]);
  if (scale?.policy && (replicas < scale.policy.minReplicas || replicas > scale.declared))
    return (
      `${name} scales by load from ${scale.policy.minReplicas} to ${scale.declared} replicas, got ${replicas}; ` +
      (replicas === 0 ? "use the command stop instead" : "change its 'autoscaling' and deploy")
    );
  if (replicas <= wanted.length) return undefined;
  if (isUpdating(service)) return `${name} is being updated; add replicas when that is complete`;
  for (const [resource, sharers] of use) {
    const volume = resource.replace(/^volume-|@.*/g, "");
    if (!sharers.includes(name))
      return (
        `only one replica of ${name} may write to the volume ${volume}, got ${replicas}; ` +
        "make its mounts read-only or, if the program is made for that, deploy it with 'allowConcurrentWriters' and more 'replicas'"
      );
  }
  return undefined;
}

/** Places the new replicas, the largest first, in the capacity that is free once the surplus ones have ended. */
function capacityShortages(requests: readonly Request[], view: View): string[] {
  const agents = new Map(view.agents.map((agent) => [agent.id, agent]));
  const all = requests.map((request) => ({
    ...request,
    needs: withShares(request.service.installed[0]?.resources ?? [], request.use),
    tasks: view.tasks.filter(({ service, isLive }) => isLive && service === request.service.name),
  }));
  for (const { tasks, replicas, needs } of all)
    for (const task of tasks.filter(({ number }) => number > replicas)) {
      const agent = agents.get(task.agent);
      if (agent !== undefined) agents.set(agent.id, withUse(agent, needs, -1));
    }
  const growing = all.filter(
    ({ service, replicas }) => replicas > (service.isStopped ? 0 : replicaCount(service)),
  );
  return growing
    .sort((a, b) => amountOf(b.needs, "mem") - amountOf(a.needs, "mem"))
    .flatMap(({ service, replicas, needs, tasks, use }) => {
      let placed = new Set(tasks.map(({ number }) => number).filter((number) => number <= replicas)).size;
      for (let agent of agents.values())
        for (; placed < replicas && hasCapacity(agent, needs); placed++)
          agents.set(agent.id, (agent = withUse(agent, needs, 1)));
      if (placed === replicas) return [];
      const where = use.size > 0 ? "the agent with its volumes has" : "the agents have";
      return `${service.name} cannot have ${replicas} ${replicas === 1 ? "replica" : "replicas"}, as ${where} capacity for ${placed}: each needs ${replicaNeedsText(needs)}; use fewer replicas, or more or larger agents`;
    });
}

/** An agent with one task more or less. */
function withUse(agent: Agent, needs: Needs, sign: 1 | -1): Agent {
  const used = { ...agent.used };
  for (const need of needs) {
    const before = used[need.name];
    if (need.type === "SCALAR") used[need.name] = Number(before ?? 0) + sign * need.scalar.value;
    else {
      const own = need.ranges.range.map(({ begin, end }) => `${begin}-${end}`);
      const others = (String(before).match(/\d+-\d+/g) ?? []).filter((range) => !own.includes(range));
      used[need.name] = [...others, ...(sign > 0 ? own : [])].join();
    }
  }
  return { ...agent, used };
}

function replicaNeedsText(needs: Needs): string {
  const apart = needs.find(({ type }) => type === "RANGES")?.name;
  const agent = apart
    ? `, and an agent of its own because of '${apart === "ports" ? "hostPorts" : apart}'`
    : "";
  return `${needsText(needs)}${agent}`;
}
