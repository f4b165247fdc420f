/** The lines of a report that are about agents: what is free on them, and which are too old or too full for a task. */
import { type TaskInfo, volumeResources } from "../../../runtime/model/definition";
import type { View } from "../../../runtime/model/view";
import { hasFormat, needsFormat, oldAgentsText } from "../../model/format";
import { freeOn, hasCapacity, needsText } from "../../model/capacity";

export function freeLines({ agents }: View): string[] {
  return agents
    .filter(({ isActive }) => isActive)
    .map((agent) => {
      const used = agent.used.ports === undefined ? "" : ` without ${agent.used.ports}`;
      const ports = `${agent.resources.ports ?? "none"}${used}`;
      return `${agent.hostname}: cpus ${freeOn(agent, "cpus")}, mem ${freeOn(agent, "mem")}, ports ${ports}`;
    });
}

/** Why a task gets no offer. */
export function capacityHints({ agents }: View, replica: string, needs: TaskInfo["resources"]): string[] {
  const active = agents.filter(({ isActive }) => isActive);
  const old = needsFormat(needs) ? active.filter((agent) => !hasFormat(agent)) : [];
  const volumes = volumeResources(needs);
  const sizes = needs.filter(({ name }) => name === "cpus" || name === "mem");
  const full = active.filter(
    (agent) =>
      volumes.length > 0 && volumes.every((name) => name in agent.resources) && !hasCapacity(agent, sizes),
  );
  return [
    ...(old.length > 0 ? [oldAgentsText(old)] : []),
    ...full.map(
      ({ hostname }) =>
        `${replica} needs ${needsText(needs)} on ${hostname}, which has its volumes. To free capacity, ` +
        "add an agent, or stop a service there that keeps no data (npx cdktf-mesos stop SERVICE), and deploy again",
    ),
  ];
}
