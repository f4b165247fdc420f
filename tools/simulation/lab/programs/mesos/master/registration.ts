import {
  type Agent,
  type ClusterState,
  type Framework,
  isTerminal,
  knownAgents,
  type Task,
} from "../../../../mesos/cluster-state";
import { takeOver } from "../../../../mesos/fail-over";
import { parseResources, resourcesOf } from "../../../../mesos/resources";
import type { Step } from "../../../../mesos/step";
import type { Registration, ReportedTask } from "../messages";

/** Name of an agent in the model: its address and port. */
export function machineOf({ address, port }: Pick<Registration, "address" | "port">): string {
  return `${address}:${port}`;
}

/** Registers an agent again under its former id. The leader takes over the tasks that the agent reports. A pure function. */
export function reregister(state: ClusterState, registration: Registration, id: string, at: number): Step {
  const machine = machineOf(registration);
  const known = knownAgents(state).find((agent) => agent.id === id);
  const recovered = state.recovered.filter((awaited) => awaited.agent.id !== id);
  const agent: Agent = {
    id,
    machine,
    address: registration.hostname,
    total: parseResources(registration.resources),
    attributes: registration.attributes,
    registeredAt: known?.registeredAt ?? at,
    reregisteredAt: at,
    deactivated: known?.deactivated,
    draining: known?.draining,
  };
  const others = state.agents.filter((other) => other.id !== id && other.machine !== machine);
  const frameworks = registration.tasks.map((reported) => frameworkOf(reported, agent));
  return takeOver({ ...state, recovered, agents: [...others, agent] }, frameworks, agent);
}

/** A framework as far as an agent knows it from one of its tasks. */
function frameworkOf({ framework: id, info, task, ...reported }: ReportedTask, agent: Agent): Framework {
  const { state, statuses } = reported;
  const latest = { state, statuses, reported: statuses.at(-1) };
  const own: Task = {
    ...reported,
    info: task,
    framework: id,
    agent: agent.id,
    machine: agent.machine,
    resources: resourcesOf(task),
    reported: latest.reported,
    stream: isTerminal(state) ? { waiting: statuses.slice(-1), sends: 0, latest } : undefined,
  };
  return {
    id,
    info,
    active: false,
    recovered: true,
    suppressed: false,
    refused: {},
    registeredAt: 0,
    unregisteredAt: 0,
    tasks: [own],
    unreachable: [],
    completed: [],
  };
}

/** Tasks that the leader expects on an agent, but that the agent does not have. */
export function missingTasks(state: ClusterState, { tasks }: Registration, agent: string): readonly Task[] {
  const isThere = (task: Task) =>
    tasks.some(
      ({ framework, task: info }) =>
        framework === task.framework && info.task_id.value === task.info.task_id.value,
    );
  return state.frameworks.flatMap((framework) =>
    framework.tasks.filter((task) => task.agent === agent && !isThere(task)),
  );
}
