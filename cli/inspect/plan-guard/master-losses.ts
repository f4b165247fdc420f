import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import {
  existingResources,
  type Plan,
  type ResourceChange,
  type StateResource,
  tagOf,
} from "../../../client/terraform/plan";

/** Effect of a plan on a master. */
export type Loss = "destroyed" | "replaced" | "stopped";

/** A master that a plan destroys, replaces or stops. */
export interface LostMaster {
  readonly address: string;
  /** Its tag `Name`. */
  readonly name: string;
  readonly loss: Loss;
  /** Whether the user requested it, by `-replace` or by tainting the master. */
  readonly isRequested: boolean;
  /** Arguments whose change causes it; empty if none do. */
  readonly because: readonly string[];
}

/** A cluster, and the masters it loses in a plan, temporarily or permanently. */
export interface ClusterLoss {
  readonly cluster: string;
  /** How many masters it has. */
  readonly masters: number;
  readonly lost: readonly LostMaster[];
}

/** Losses of every cluster in a plan. None if the plan destroys every resource, because that is a deliberate destroy. */
export function masterLosses(plan: Plan): ClusterLoss[] {
  const existing = existingResources(plan);
  const changes = (plan.resource_changes ?? []).filter(({ deposed }) => deposed === undefined);
  const changeOf = ({ address }: StateResource) => changes.find((change) => change.address === address);
  if (existing.every((resource) => changeOf(resource)?.change.actions.join() === "delete")) return [];
  const masters = existing.filter(isMaster);
  return [...new Set(masters.map(clusterOf))].map((cluster) => {
    const ours = masters.filter((master) => clusterOf(master) === cluster);
    const lost = ours.flatMap((master) => lostMaster(master, changeOf(master)));
    return { cluster, masters: ours.length, lost };
  });
}

/** Number of masters that a cluster can lose at once and still keep a majority. */
export function bearable(masters: number): number {
  return Math.floor((masters - 1) / 2);
}

function lostMaster(master: StateResource, change: ResourceChange | undefined): LostMaster[] {
  const loss = change === undefined ? undefined : lossOf(change);
  if (change === undefined || loss === undefined) return [];
  const paths = (change.change.replace_paths ?? []).map((path) => path.join("."));
  const isRequested = ["replace_by_request", "replace_because_tainted"].includes(change.action_reason ?? "");
  const because = loss === "stopped" ? ["instance_type"] : paths;
  return [{ address: master.address, name: instanceName(master), loss, isRequested, because }];
}

function lossOf({ change: { actions, before, after } }: ResourceChange): Loss | undefined {
  if (actions.includes("delete")) return actions.includes("create") ? "replaced" : "destroyed";
  // The type of an instance can change only while it is stopped.
  return actions.includes("update") && before?.instance_type !== after?.instance_type ? "stopped" : undefined;
}

/** Recognizes a master by the name that the library gives it, and by the tag with its cluster. */
function isMaster(resource: StateResource): boolean {
  const cluster = clusterOf(resource);
  const name = instanceName(resource);
  return resource.type === "aws_instance" && cluster !== "" && name.startsWith(`${cluster}-master-`);
}

function clusterOf({ values }: StateResource): string {
  return tagOf(values, CLUSTER_TAG) ?? "";
}

function instanceName({ values }: StateResource): string {
  return tagOf(values, "Name") ?? "";
}
