import type { Access, PolicyLink } from "../../../lib/contracts/policy-format";
import { plural } from "../../../lib/contracts/plural";
import type { AgentSummary } from "../../../lib/contracts/summary-format";
import { type Cluster, type Member, usesPolicies } from "../clusters";
import { accessText, weaknessOf } from "../reach";
import type { Arrow, Box } from "../reach/mermaid";

/** The box for each value of `clusterAccess`. */
const ACCESS: Readonly<Record<Access, string>> = {
  routes: "routers",
  metrics: "metrics of its agent",
  machines: "all masters and agents",
};

/** Id of the box with a cluster's masters or agents. Masters that run tasks share that of the agents. */
export function roleId({ path, mastersRunTasks }: Cluster, role: "masters" | "agents"): string {
  return `${mastersRunTasks ? "agents" : role} of ${path}`;
}

/** Id of a task's box. */
export function taskId({ path }: Cluster, name: string): string {
  return `task ${name} of ${path}`;
}

/** The machines of a cluster. Tasks are inside the agents that may run them. */
export function clusterBoxes(cluster: Cluster): Box[] {
  const { masters, agents, tasks } = cluster;
  const showsProtection = usesPolicies(cluster.members);
  const tasksOf = (group?: string) =>
    drawnMembers(cluster)
      .filter(({ task }) => task?.group === group)
      .map((member) => taskBox(cluster, member, showsProtection));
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
    ...(cluster.mastersRunTasks
      ? []
      : [{ id: roleId(cluster, "masters"), lines: [plural(masters, "master")] }]),
    {
      id: roleId(cluster, "agents"),
      lines: [cluster.mastersRunTasks ? combinedText(cluster) : agentsText(agents)],
      inner: [...groups, ...tasksOf(), ...endBoxes(cluster)],
    },
  ];
}

/** Who starts the tasks, and what the tasks connect to. */
export function clusterArrows(cluster: Cluster): Arrow[] {
  const [masters, agents] = [roleId(cluster, "masters"), roleId(cluster, "agents")];
  return [
    ...(masters === agents ? [] : [{ from: masters, to: agents, label: "tasks" }]),
    ...drawnMembers(cluster).flatMap((member) => {
      const { networks = [], access = [] } = member.policy;
      const ends = [
        ...linksOf(member).map(({ to, protocol, port }) => ({
          to: taskId(cluster, to),
          label: `${protocol === "tcp" ? "port" : protocol} ${port}`,
        })),
        ...networks.map((name) => ({ to: networkId(cluster, name), label: "all ports" })),
        ...access.map((name) => ({
          to: accessId(cluster, name),
          label: accessText(name, cluster.closedPorts, "port", "all ports"),
        })),
      ];
      return ends.map((end) => ({ from: taskId(cluster, member.name), ...end }));
    }),
  ];
}

/** The links that a deploy sends. A stack without protection sends none, so there they are those that the task declares. */
export function linksOf({ policy, task }: Member): readonly PolicyLink[] {
  if (policy.keepsFormer === true) return policy.links ?? [];
  return (task?.links ?? []).map(({ task: to, port }) => ({ to, protocol: "tcp", port }));
}

/** Jobs appear only where their connections need a link. */
function drawnMembers({ members }: Cluster): readonly Member[] {
  return usesPolicies(members) ? members : members.filter(({ task }) => task !== undefined);
}

function taskBox(cluster: Cluster, member: Member, showsProtection: boolean): Box {
  const { name, task } = member;
  const kind = task === undefined ? ["job"] : task.copies === 1 ? [] : [`${task.copies} replicas`];
  const weakness = showsProtection ? weaknessOf(member) : undefined;
  return { id: taskId(cluster, name), lines: [name, ...kind, ...(weakness === undefined ? [] : [weakness])] };
}

/** The networks, the ports of machines, and the tasks of stacks that are not drawn. */
function endBoxes(cluster: Cluster): Box[] {
  const names = new Set(cluster.members.map(({ name }) => name));
  const boxes = drawnMembers(cluster).flatMap((member): Box[] => [
    ...(member.policy.networks ?? []).map((name) => ({
      id: networkId(cluster, name),
      lines: [`network ${name}`],
    })),
    ...(member.policy.access ?? []).map((name) => ({ id: accessId(cluster, name), lines: [ACCESS[name]] })),
    ...linksOf(member)
      .filter(({ to }) => !names.has(to))
      .map(({ to }) => ({ id: taskId(cluster, to), lines: [to, "of another stack"] })),
  ]);
  return [...new Map(boxes.map((box) => [box.id, { ...box, isOutside: true }])).values()];
}

const networkId = ({ path }: Cluster, name: string): string => `network ${name} of ${path}`;
const accessId = ({ path }: Cluster, name: Access): string => `access to ${name} of ${path}`;

function combinedText({ masters, agents }: Cluster): string {
  const hasOthers = agents.some(({ count, maxCount = count }) => maxCount !== 0);
  return `${plural(masters, "master that runs", "masters that run")} tasks${hasOthers ? `, and ${agentsText(agents)}` : ""}`;
}

/** `3 agents`, `3 to 13 agents`, or `agents` if their number is unknown. */
function agentsText(kinds: readonly AgentSummary[]): string {
  if (kinds.some(({ count }) => count === undefined)) return "agents";
  const least = kinds.reduce((sum, { count = 0 }) => sum + count, 0);
  const most = kinds.reduce((sum, { count = 0, maxCount = count }) => sum + maxCount, 0);
  return least === most ? plural(least, "agent") : `${least} to ${plural(most, "agent")}`;
}
