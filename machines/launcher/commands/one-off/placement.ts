/** Decides on which agents a one-off task may run. `mesos-execute` chooses one only by its resources. */
import { scalar } from "../../../protocol/task-info";
import { type Scalar, sharedResource, type TaskInfo } from "../../../runtime/model/definition";
import type { Agent } from "../../../runtime/model/view";
import { hasFormat, needsFormat, oldAgentsText } from "../../model/format";
import { freeOn, hasCapacity, needsText } from "../../model/capacity";
import { Failure } from "../command";
import { LITTLE } from "./definition";

/**
 * The agents that could run a service, and the resources that lead a one-off task to them.
 *
 * @throws Failure with the fix if there is none
 */
export function oneOffPlacement(
  { resources }: TaskInfo,
  all: readonly Agent[],
  isAlone: boolean,
): { agents: Agent[]; place: Scalar[] } {
  if (!needsFormat(resources))
    throw new Failure("cdktf-mesos did not set up its agents; run its image by name and tag");
  const names = resources.map(({ name }) => name).filter((name) => /^(group|volume)-/.test(name));
  const suitable = all.filter((one) => one.isActive && names.every((name) => name in one.resources));
  if (suitable.length === 0)
    throw new Failure(
      `no active agent offers ${names.join(" and ") || "anything"}; see: npx cdktf-mesos status`,
    );
  const agents = suitable.filter(hasFormat);
  const [agent] = agents;
  if (agent === undefined) throw new Failure(oldAgentsText(suitable));
  const volumes = names.filter((name) => name.startsWith("volume-"));
  return { agents, place: volumes.map((name) => claimOf(agent, name, isAlone)) };
}

/** With all of a volume, Mesos itself keeps a second such task away. A share leaves the volume to the service. */
function claimOf(agent: Agent, volume: string, isAlone: boolean): Scalar {
  const [whole, share] = [scalar(volume, 1), scalar(sharedResource(volume), LITTLE)];
  return isAlone && hasCapacity(agent, [whole]) ? whole : share;
}

/** @throws Failure that says what the task needs and what is free, if it fits on none of these agents */
export function requireCapacity({ resources }: TaskInfo, agents: readonly Agent[]): void {
  if (agents.some((agent) => hasCapacity(agent, resources))) return;
  const free = agents
    .slice(0, 3)
    .map(
      (one) =>
        `${one.hostname} has ${freeOn(one, "cpus")} CPUs and ${Math.floor(freeOn(one, "mem"))} MiB left`,
    );
  throw new Failure(
    `no agent has capacity for ${needsText(resources)}: ${free.join(", ")}; use exec, which needs none, or stop a service`,
  );
}
