import { Construct } from "constructs";
import { childOf } from "../../../private/shared-children";
import { ValidationError } from "../../../errors";
import { isOwnerName } from "../../../private/owner-name";
import { validateKind } from "../../../private/property-kinds";
import { ImportedCluster } from "./imported-cluster";
import type { IMesosCluster } from "../../workloads/i-mesos-cluster";
import { type IVolume, PlacedVolume } from "../../workloads/volumes/volume";
import { invalid } from "../../../private/value-checks";

/** Refers to volumes of other stacks. To create a volume, call `addVolume` of a cluster. */
// eslint-disable-next-line @typescript-eslint/no-extraneous-class -- jsii has no functions outside classes
export class Volume {
  /**
   * Lets tasks use a volume that the stack of their cluster has added. Deploy that stack first.
   *
   * @param cluster the result of `MesosCluster.fromCluster` or `fromProject`, or of `fromAttributes` with the `clusterName` of that cluster
   * @param volumeId `volumeId` of the volume, like `notes-data@agent-1`
   * @throws ValidationError when the cluster is not imported, or the id is not valid
   */
  public static fromId(cluster: IMesosCluster, volumeId: string): IVolume {
    if (!(cluster instanceof ImportedCluster)) {
      throw new ValidationError(
        cluster,
        "'cluster' of Volume.fromId must be imported, got one of this stack; use the result of its addVolume",
      );
    }
    validateKind(cluster, "volumeId", volumeId, { kind: "text", isRequired: true });
    const [, name = "", host = ""] = /^([^@]+)@([A-Za-z0-9._-]{1,253})$/.exec(volumeId) ?? [];
    const rule = 'be that of a volume, like "notes-data@agent-1", and known at synth';
    if (!isOwnerName(name)) throw invalid(cluster, "volumeId", rule, volumeId);
    const scope = childOf(cluster, "Volumes", (id) => new Construct(cluster, id));
    const known = scope.node.tryFindChild(name) as IVolume | undefined;
    if (known === undefined) return new PlacedVolume(scope, name, cluster.clusterName, { cluster, host });
    if (known.volumeId === volumeId) return known;
    throw new ValidationError(
      cluster,
      `'volumeId' must name one agent for each volume, got "${volumeId}" beside "${known.volumeId}"`,
    );
  }

  private constructor() {
    // there are no instances
  }
}
