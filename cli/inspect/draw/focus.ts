import type { Cluster } from "../clusters";
import { linksOf } from "./cluster-boxes";

/** A cluster with only one of its tasks, and those that have a link or share a network with it. */
export function focusOn(cluster: Cluster, name: string): Cluster {
  const { members, tasks } = cluster;
  const own = members.find((one) => one.name === name);
  const targets = new Set(own && linksOf(own).map(({ to }) => to));
  const isShared = (network: string) => own?.policy.networks?.includes(network) === true;
  const others = members.flatMap((one) => {
    if (one === own) return one;
    const links = linksOf(one).filter(({ to }) => to === name);
    const networks = one.policy.networks?.filter(isShared) ?? [];
    const isNear = targets.has(one.name) || links.length + networks.length > 0;
    const task = one.task && { ...one.task, links: one.task.links.filter((link) => link.task === name) };
    return isNear ? { ...one, task, policy: { ...one.policy, links, networks, access: [] } } : [];
  });
  const kept = new Set(others.map((one) => one.name));
  return { ...cluster, members: others, tasks: tasks.filter((task) => kept.has(task.name)) };
}
