import type { ClusterEvent } from "../../../mesos/cluster-event";
import type { ClusterState, Framework, FrameworkInfo, Task } from "../../../mesos/cluster-state";
import type { TaskInfo } from "../../../mesos/task-info";
import type { May } from "./acls";

/** The user a task runs as. */
export function userOf({ command }: TaskInfo, { user }: FrameworkInfo): string {
  return command?.user ?? user;
}

/** The part of a cluster's state that a principal may see. */
export function visibleState(state: ClusterState, may: May): ClusterState {
  const tasks = (framework: Framework, all: readonly Task[]) =>
    all.filter(({ info }) => may("view_tasks", userOf(info, framework.info)));
  const visible = (frameworks: readonly Framework[]) =>
    frameworks
      .filter(({ info }) => may("view_frameworks", info.user))
      .map((framework) => ({
        ...framework,
        tasks: tasks(framework, framework.tasks),
        unreachable: tasks(framework, framework.unreachable),
        completed: tasks(framework, framework.completed),
      }));
  return { ...state, frameworks: visible(state.frameworks), removed: visible(state.removed) };
}

/** Whether a principal may trigger an event over HTTP. */
export function mayHappen(event: ClusterEvent, { frameworks }: ClusterState, may: May): boolean {
  switch (event.kind) {
    case "teardown":
      return may(
        "teardown_frameworks",
        frameworks.find(({ id }) => id === event.framework)?.info.principal ?? "",
      );
    case "agentDrain":
      return may("drain_agents");
    case "agentDeactivate":
      return may("deactivate_agents");
    case "agentReactivate":
      return may("reactivate_agents");
    case "agentGone":
      return may("mark_agents_gone");
    default:
      return true;
  }
}
