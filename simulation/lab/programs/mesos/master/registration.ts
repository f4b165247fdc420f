import { type Agent, type ClusterState, isTerminal } from "../../../../mesos/cluster-state";
import { register, type Report } from "../../../../mesos/registration";
import { parseResources, resourcesOf } from "../../../../mesos/resources";
import type { Transition } from "../../../../mesos/state-changes";
import type { Registration, ReportedTask } from "../messages";

/** Name of an agent in the model: its address and port. */
export function machineOf({ address, port }: Pick<Registration, "address" | "port">): string {
  return `${address}:${port}`;
}

/** Registers an agent again under its former id. The leader takes over the tasks that the agent reports. A pure function. */
export function reregister(state: ClusterState, message: Registration, id: string, at: number): Transition {
  const agent: Agent = {
    id,
    machine: machineOf(message),
    address: message.hostname,
    total: parseResources(message.resources),
    attributes: message.attributes,
    registeredAt: at,
    reregisteredAt: at,
  };
  const reports = message.tasks.map((reported) => reportOf(reported, agent));
  return register(state, agent, reports);
}

/** The model repeats the last update of an ended task in the agent's place. */
function reportOf({ framework: id, info, task, ...reported }: ReportedTask, agent: Agent): Report {
  const { state, statuses } = reported;
  const latest = { state, statuses, reported: statuses.at(-1) };
  const own = {
    ...reported,
    info: task,
    framework: id,
    agent: agent.id,
    machine: agent.machine,
    resources: resourcesOf(task),
    reported: latest.reported,
    stream: isTerminal(state) ? { waiting: statuses.slice(-1), sends: 0, latest } : undefined,
  };
  return { info, task: own };
}
