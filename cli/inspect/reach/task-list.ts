import type { Access } from "../../../lib/contracts/policy-format";
import { plural } from "../../../lib/contracts/plural";
import type { Cluster, Member } from "../clusters";
import { ACCESS_PORTS } from "../../../lib/contracts/policy-advice";

/** Limits a list to the connections that one task opens, or to those that one accepts. */
export interface TaskFilter {
  readonly from?: string;
  readonly to?: string;
}

/** A line, and the tasks that it concerns at each end. */
interface Entry {
  readonly text: string;
  readonly from?: string;
  readonly to?: string;
}

/** The name of the other end of `clusterAccess`. */
export const MACHINES = "machines";

/** Such as `tcp 80, 443`. */
export function accessText(
  access: Access,
  closedPorts?: readonly number[],
  tcp = "tcp",
  all = "all",
): string {
  if (access !== "machines") return `${tcp} ${ACCESS_PORTS[access].join(", ")}`;
  return closedPorts === undefined ? all : `${all} but ${closedPorts.join(", ")}`;
}

/** `not protected` or `only reports`; undefined for a task that is protected. */
export function weaknessOf({ policy: { mode } }: Member): string | undefined {
  return mode === "enforce" ? undefined : mode === "report" ? "only reports" : "not protected";
}

/** A heading, and a sorted line for each link, network and access of a cluster's tasks, and for each task that is not protected. */
export function taskLines({ name, members, closedPorts }: Cluster, { from, to }: TaskFilter = {}): string[] {
  const stacks = new Map(members.map((one) => [one.name, one.stack]));
  const networks = members.find((one) => one.name === (from ?? to))?.policy.networks;
  const shared = members.flatMap((one) =>
    (one.policy.networks ?? [])
      .filter((network) => (from ?? to) === undefined || networks?.includes(network))
      .map((network) => `network ${network} <> ${titleOf(one)}: all`),
  );
  const own = members
    .flatMap((one) => entriesOf(one, stacks, closedPorts))
    .filter((entry) => entry.from === (from ?? entry.from) && entry.to === (to ?? entry.to));
  const count = members.filter((one) => weaknessOf(one) === undefined).length;
  return [
    `cluster ${name}: ${count} of ${plural(members.length, "task or job is", "tasks and jobs are")} protected`,
    ...[...shared, ...own.map(({ text }) => text)].sort(),
  ];
}

/** `task web` or `job nightly`. */
export function titleOf({ name, task }: Member): string {
  return `${task === undefined ? "job" : "task"} ${name}`;
}

function entriesOf(
  member: Member,
  stacks: ReadonlyMap<string, string>,
  closedPorts?: readonly number[],
): Entry[] {
  const { name: from, stack, policy } = member;
  const [title, weakness] = [titleOf(member), weaknessOf(member)];
  const whereIs = (name: string) => {
    const other = stacks.get(name);
    if (other === stack) return "";
    return other === undefined
      ? " (in no stack of this project)"
      : ` (from stack ${stack} to stack ${other})`;
  };
  return [
    ...(weakness === undefined ? [] : [{ from, to: from, text: `${title}: ${weakness}` }]),
    ...(policy.links ?? []).map(({ to, protocol, port }) => {
      return { from, to, text: `${title} > task ${to}: ${protocol} ${port}${whereIs(to)}` };
    }),
    ...(policy.access ?? []).map((access) => {
      const text = `${title} > ${MACHINES}: ${accessText(access, closedPorts)} (ClusterAccess.${access.toUpperCase()})`;
      return { from, to: MACHINES, text };
    }),
  ];
}
