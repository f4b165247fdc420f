/** Decides which volumes move, and how. */
import { declaredVolumes, type DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { listOf, referenceOf, resourcesOf, type Template } from "../../../client/stacks/template";
import { type StateResource, tagOf } from "../../../client/terraform/plan";
import { type ClusterMachines, machineName } from "../../../client/cluster/machine-names";

/** A volume that the program has on another agent. */
export interface Move {
  readonly from: DeployedVolume;
  /** Name of the new agent. */
  readonly to: string;
  /** A folder is copied. A disk is attached, or made again from a snapshot in another zone. */
  readonly way: "copy" | "attach" | "snapshot";
  /** Address of the record of its agent. A deploy is refused until it is replaced. */
  readonly record: string;
  /** Addresses of the resources that exist once the new agent can take volumes. */
  readonly agent: readonly string[];
  /** Whether the new agent is a machine on AWS that does not exist yet. Its zone is unknown then. */
  readonly lacksMachine: boolean;
  /** Whether an interrupted run has deleted its disk, after a snapshot. */
  readonly lacksDisk: boolean;
}

/**
 * Compares the deployed volumes of a cluster with the program. The state decides, because an interrupt may leave old outputs.
 *
 * @throws Error if a folder would become a disk or the reverse, or if an earlier move is not finished
 */
export function movesOf(
  volumes: readonly DeployedVolume[],
  template: Template,
  state: readonly StateResource[],
): Move[] {
  const declared = declaredVolumes(template, volumes[0]?.cluster);
  const values = new Map(state.map((one) => [one.address, one.values]));
  return volumes.flatMap((from) => {
    const to = declared.find(({ name }) => name === from.name);
    if (to === undefined || to.stack !== from.stack) return [];
    const record = referenceOf(to.id);
    const stored = state.find(({ address }) => address === record);
    if (!isPending(from, to, stored)) return [];
    const { args } = resourcesOf(template, "terraform_data").find(({ address }) => address === record) ?? {};
    const machine = state.find(
      (one) => one.type === "aws_instance" && tagOf(one.values, "Name") === to.machine,
    );
    const disk = values.get(from.disk?.address ?? "");
    const diskWay =
      disk && disk.availability_zone === machine?.values.availability_zone ? "attach" : "snapshot";
    return {
      from,
      to: to.agent,
      record,
      way: from.disk === undefined ? "copy" : diskWay,
      agent: listOf(args?.depends_on)
        .map(String)
        .filter((one) => one.startsWith("null_resource.")),
      lacksMachine: to.machine !== undefined && machine === undefined && to.stack === undefined,
      lacksDisk: from.disk !== undefined && disk === undefined,
    };
  });
}

function isPending(from: DeployedVolume, to: DeployedVolume, record: StateResource | undefined): boolean {
  if ((from.disk === undefined) !== (to.disk === undefined)) {
    throw new Error(
      `the volume ${from.name} cannot change between a folder and a disk; undo the change of 'sizeGiB', or restore a backup into a new volume`,
    );
  }
  // An interrupted apply has begun to replace the record. A folder is in place by then.
  if (record === undefined || record.tainted) return from.disk !== undefined && from.agent !== to.agent;
  const { host: live } = record.values.input as { host: string };
  if (live === to.agent) return false;
  if (live === from.agent) return true;
  throw new Error(`the move of ${from.name} to ${live} is not finished; declare it there, and deploy first`);
}

/** A sentence on the data of a volume during its move. */
export function describeMove(cluster: ClusterMachines, { from: { name, agent }, to, way }: Move): string {
  const how = {
    copy: "Its folder is copied through this computer and compared, and the old one is kept",
    attach: "Its disk is attached there",
    snapshot: "That is in another zone, so a new disk is made from a snapshot, which is kept",
  };
  return `${name} moves from ${machineName(cluster, agent)} to ${machineName(cluster, to)}. ${how[way]}.`;
}
