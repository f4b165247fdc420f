/** The parts of a definition that give a task its names. */
import { WEAVE_NETWORK_NAME } from "../../../weave/weave-network";
import type { NameOptions } from "../task-properties/name-options";
import { ALIAS_NETWORK_NAME, LABELS, type NetworkInfo } from "../../../contracts/definition-format";

/** The aliases of a task as DNS compares them. Their order and case restart nothing. */
export function aliasesOf({ aliases = [] }: NameOptions): string[] {
  return [...new Set(aliases.map((alias) => alias.toLowerCase()))].sort();
}

/** The label by which the launchers find the tasks of an alias. */
export function nameLabels(task: NameOptions): Record<string, string> {
  const { application } = task;
  return application === undefined ? {} : { [LABELS.names]: [application, ...aliasesOf(task)].join(" ") };
}

/** The network of a task without host ports. Mesos passes its labels to the network's plugin. */
export function networkInfo(task: NameOptions): NetworkInfo {
  const labels = Object.entries(nameLabels(task)).map(([key, value]) => ({ key, value }));
  return labels.length === 0
    ? { name: WEAVE_NETWORK_NAME }
    : { name: ALIAS_NETWORK_NAME, labels: { labels } };
}
