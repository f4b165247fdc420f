import { Construct } from "constructs";
import { childOf } from "../private/shared-children";
import { ValidationError } from "../errors";
import { isOwnerName } from "../private/owner-name";
import { validateKind, validateKinds } from "../private/property-kinds";
import { checkedProps } from "../private/checked-props";
import { guestOn, nameOn, ownPart } from "../private/environments";
import { validateStack } from "../task/properties/resolve-task";
import { addVolume, type AnyVolumeProps } from "./add-volume";
import { ImportedCluster } from "./imported/imported-cluster";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { type IVolume, PlacedVolume, type VolumePlace } from "../task/volumes/volume";
import { invalid } from "../private/value-checks";

/** Properties for `Volume`. */
export interface ClusterVolumeProps extends AnyVolumeProps {
  /** The cluster: one of this stack, or the result of `MesosCluster.fromCluster` or `fromProject`. */
  readonly cluster: IMesosCluster;
  /**
   * At most 32 lower-case letters, digits and hyphens, beginning with a letter. It must be unique among all stacks on the cluster. Another
   * name is another volume.
   */
  readonly volumeName: string;
}

/**
 * Storage whose data outlives the tasks that use it. It belongs to the stack that declares it, also if another one creates the cluster.
 *
 * Only `volumeName` identifies the data. So you can rename or wrap this construct, or write it in place of the cluster's `addVolume`.
 */
export class Volume extends Construct implements IVolume {
  /**
   * Lets tasks use a volume that another stack declares. Deploy that stack first.
   *
   * @param cluster the result of `MesosCluster.fromCluster` or `fromProject`, or of `fromAttributes` with the `clusterName` of that cluster
   * @param volumeId `volumeId` of the volume, like `notes-data@agent-1`
   * @throws ValidationError when the cluster is not imported, the id is not valid, or the volume is outside the cluster's `Environment`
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
    if (!isOwnerName(name, ownPart(cluster, name))) throw invalid(cluster, "volumeId", rule, volumeId);
    if (nameOn(cluster, name) !== name) {
      const fix = "declare a new Volume in environment.stack, so that it cannot change production's data";
      throw invalid(cluster, "volumeId", `be that of a volume of ${guestOn(cluster)}`, volumeId, fix);
    }
    const scope = childOf(cluster, "OtherVolumes", (id) => new Construct(cluster, id));
    const known = scope.node.tryFindChild(name) as IVolume | undefined;
    if (known === undefined) return new PlacedVolume(scope, name, cluster.clusterName, { cluster, host });
    if (known.volumeId === volumeId) return known;
    throw new ValidationError(
      cluster,
      `'volumeId' must name one agent for each volume, got "${volumeId}" beside "${known.volumeId}"`,
    );
  }

  public readonly volumeName: string;
  public readonly volumeId: string;
  /** @internal */
  public readonly _place: VolumePlace;

  constructor(scope: Construct, id: string, props: ClusterVolumeProps) {
    super(scope, id);
    props = checkedProps(this, "ClusterVolumeProps", props);
    validateKinds(this, props, { required: { cluster: "object", volumeName: "text" }, optional: {} });
    validateStack(this, props);
    const { cluster, volumeName, ...options } = props;
    const volume = addVolume(this, cluster, volumeName, options);
    this.volumeName = volume.volumeName;
    this.volumeId = volume.volumeId;
    this._place = volume._place;
  }
}
