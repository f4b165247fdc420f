import type { AgentKind, Task } from "../../stacks/cluster-summary";
import { plural } from "../../terminal/plural";
import type { Cluster } from "./clusters";
import type { Arrow, Box } from "./drawing";

/** Id of the box with a cluster's masters or agents. */
export function roleId({ path }: Cluster, role: "masters" | "agents"): string {
  return `${role} of ${path}`;
}

/** Id of a task's box. */
export function taskId({ path }: Cluster, name: string): string {
  return `task ${name} of ${path}`;
}

/** The machines of a cluster. Tasks are inside the agents that may run them. */
export function clusterBoxes(cluster: Cluster): Box[] {
  const { masters, agents, tasks } = cluster;
  const tasksOf = (group?: string) =>
    tasks.filter((task) => task.group === group).map((task) => taskBox(cluster, task));
  const named = agents.flatMap(({ group }) => group ?? []);
  const groups = [...new Set([...named, ...tasks.flatMap(({ group }) => group ?? [])])].map((group) => {
    const kind = agents.find((one) => one.group === group) ?? {};
    return {
      id: `group ${group} of ${cluster.path}`,
      lines: [`group ${group}: ${agentsText([kind])}`],
      inner: tasksOf(group),
    };
  });
  return [
    { id: roleId(cluster, "masters"), lines: [plural(masters, "master")] },
    { id: roleId(cluster, "agents"), lines: [agentsText(agents)], inner: [...groups, ...tasksOf()] },
  ];
}

/** Who starts the tasks, and which tasks connect to each other. */
export function clusterArrows(cluster: Cluster): Arrow[] {
  const [masters, agents] = [roleId(cluster, "masters"), roleId(cluster, "agents")];
  const names = cluster.tasks.map(({ name }) => name);
  return [
    { from: masters, to: agents, label: "tasks" },
    ...cluster.tasks.flatMap(({ name, links = [] }) =>
      links
        .filter(({ task }) => names.includes(task))
        .map(({ task, port }) => ({
          from: taskId(cluster, name),
          to: taskId(cluster, task),
          label: `port ${port}`,
        })),
    ),
  ];
}

function taskBox(cluster: Cluster, { name, copies: replicas }: Task): Box {
  return { id: taskId(cluster, name), lines: [name, ...(replicas === 1 ? [] : [`${replicas} replicas`])] };
}

/** `3 agents`, `3 to 13 agents`, or `agents` if their number is unknown. */
function agentsText(kinds: readonly AgentKind[]): string {
  const sum = (counts: readonly (number | undefined)[]) =>
    counts.reduce<number | undefined>(
      (total, count) => (total === undefined || count === undefined ? undefined : total + count),
      0,
    );
  const [least, most] = [
    sum(kinds.map(({ count }) => count)),
    sum(kinds.map(({ count, maxCount = count }) => maxCount)),
  ];
  if (least === undefined || most === undefined) return "agents";
  return least === most ? plural(least, "agent") : `${least} to ${plural(most, "agent")}`;
}
