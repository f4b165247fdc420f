/** Decides whether a cluster can get more masters, and where an interrupted run continues. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { allResourcesOf, constructPaths, listOf, type Template } from "../../../client/stacks/template";
import type { Plan, StateResource } from "../../../client/terraform/plan";

/** Addresses of the resources that are deployed one after another. */
export interface Growth {
  /** The record of the number of masters. A deploy is refused until it is replaced. */
  readonly record: string;
  /** These exist once all machines are set up, and the new ones wait for their secrets. */
  readonly machines: readonly string[];
  /** These give the new masters their secrets, which starts their services. */
  readonly second: string;
  readonly third: string;
}

type Nodes = Pick<DeployedCluster, "masters" | "agents">;

/**
 * @param path of the cluster's construct
 * @returns undefined if the cluster has three masters already
 * @throws Error unless it has one, and the program declares three
 */
export function growthOf(
  template: Template,
  path: string,
  state: readonly StateResource[],
): Growth | undefined {
  const paths = constructPaths(template, path);
  const find = (part: string) => allResourcesOf(template).find(({ address }) => paths.get(address) === part);
  const [record, second, third] = ["MasterCount/Record", "Join/Master2", "Join/Master3"].map(find);
  const declared = countIn(record?.args.input);
  if (!record || !second || !third || declared !== 3) {
    throw new Error(
      `the program must declare 3 masters, got ${declared}; set 'masterCount' to 3, or list two new hosts after the first in 'masters'`,
    );
  }
  const live = countIn(state.find(({ address }) => address === record.address)?.values.input);
  // An interrupt may come while the record is replaced.
  if (live === 3 || (live === undefined && state.some(({ address }) => address === third.address)))
    return undefined;
  if (live === undefined)
    throw new Error("the state has no record of the number of masters; deploy once with one master first");
  if (live !== 1)
    throw new Error(
      `the cluster must have 1 master, got ${live}; for fewer masters, create a second cluster`,
    );
  const machines = listOf(second.args.depends_on).map(String);
  return { record: record.address, machines, second: second.address, third: third.address };
}

function countIn(input: unknown): number | undefined {
  return (input as { master_count?: number } | undefined)?.master_count;
}

/** @throws Error unless the live master stays the first, and no live agent becomes a master */
export function requireNewHosts(live: Nodes, declared: Nodes): void {
  const [first] = live.masters;
  if (declared.masters[0] !== first) {
    throw new Error(
      `the first master must stay ${first}, got ${declared.masters[0] ?? "a new machine"}; add the new ones after it, and change nothing else`,
    );
  }
  const taken = declared.masters.filter((host) => live.agents.includes(host) && !live.masters.includes(host));
  if (taken.length === 0) return;
  throw new Error(
    `new masters must be new hosts, got the live agent ${taken.join(" and ")}; take another host, or first remove this one from ` +
      "'agents' and deploy with one master",
  );
}

/**
 * Whether the first two masters have yet to become a majority of three.
 *
 * @param known number of masters in the settings of the first
 */
export function needsPairing(
  { resource_changes: changes = [] }: Plan,
  { second, third }: Growth,
  known: number,
): boolean {
  const action = (wanted: string) => changes.find(({ address }) => address === wanted)?.change.actions.join();
  // Once the third may have voted, the first must never lead alone again.
  return known === 1 || (action(second) !== "no-op" && action(third) === "create");
}
