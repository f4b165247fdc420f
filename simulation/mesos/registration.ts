/** How the leader registers an agent that runs apart from the model, as in the lab and in simulated time. */
import {
  type Agent,
  type ClusterState,
  type FrameworkInfo,
  knownAgents,
  type Task,
  tasksOn,
} from "./cluster-state";
import { recoveredFramework, takeOver } from "./fail-over";
import { finishDraining } from "./membership";
import { type Transition, then } from "./state-changes";
import { unknownToAgent } from "./task-status";
import { status } from "./update-stream";

/** A task and its framework, as an agent reports them. */
export interface Report {
  readonly task: Task;
  readonly info: FrameworkInfo;
}

/**
 * Registers an agent under the id that it has, at its `registeredAt`. Tasks that it no longer has are lost. If it was only disconnected,
 * the leader takes its frameworks, but no task that the leader itself has dropped.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/master.cpp `Master::___reregisterSlave`
 */
export function register(state: ClusterState, arrived: Agent, reports: readonly Report[]): Transition {
  const { id, machine, registeredAt: at } = arrived;
  const known = knownAgents(state).find((other) => other.id === id);
  const { registeredAt, deactivated, draining } = known ?? arrived;
  const agent = { ...arrived, registeredAt, deactivated, draining };
  const listed = tasksOn(state, id);
  const wasRegistered = state.agents.some((other) => other === known);
  const isTaken = (task: Task) => !wasRegistered || listed.some((other) => isSame(task, other));
  const frameworks = reports.map(({ task, info }) =>
    recoveredFramework(task.framework, info, [task].filter(isTaken)),
  );
  const recovered = state.recovered.filter((awaited) => awaited.agent.id !== id);
  const others = state.agents.filter((other) => other.id !== id && other.machine !== machine);
  const registered = takeOver({ ...state, recovered, agents: [...others, agent] }, frameworks, agent);
  const lose = (soFar: Transition, { framework, info }: Task) =>
    then(soFar, (now) =>
      status(now, { kind: "status", framework, task: info.task_id.value, update: unknownToAgent(), at }),
    );
  const missing = listed.filter((task) => !reports.some((report) => isSame(report.task, task)));
  return finishDraining(missing.reduce(lose, registered), at, id);
}

function isSame(one: Task, other: Task): boolean {
  return one.framework === other.framework && one.info.task_id.value === other.info.task_id.value;
}
