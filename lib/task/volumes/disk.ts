import { DataAwsEbsSnapshot } from "@cdktf/provider-aws/lib/data-aws-ebs-snapshot";
import { DataAwsEbsSnapshotIds } from "@cdktf/provider-aws/lib/data-aws-ebs-snapshot-ids";
import { DataAwsEbsVolume } from "@cdktf/provider-aws/lib/data-aws-ebs-volume";
import { DataAwsSubnet } from "@cdktf/provider-aws/lib/data-aws-subnet";
import { DataAwsEbsVolumes } from "@cdktf/provider-aws/lib/data-aws-ebs-volumes";
import { EbsVolume } from "@cdktf/provider-aws/lib/ebs-volume";
import { VolumeAttachment } from "@cdktf/provider-aws/lib/volume-attachment";
import { type ITerraformDependable, type Postcondition, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { CLUSTER_TAG, VOLUME_TAG } from "../../contracts/aws-tags";
import { profileOption } from "../../private/aws-provider";
import { readInPlan } from "../../private/shared-children";
import { tags } from "../../private/tags";
import { TerraformData } from "../../private/terraform-data";
import { instanceIdOf } from "../../ssh/mesos-host";
import type { CloudAgent } from "./volume-agent";
import type { OwnVolumeOptions } from "./volumes";

/** Properties for `Disk`. */
export interface DiskProps extends OwnVolumeOptions {
  readonly clusterName: string;
  readonly volumeName: string;
  readonly sizeGiB: number;
  readonly deviceName: string;
  readonly holder: CloudAgent;
  /** Expression for the id of a snapshot from which `cdktf-mesos restore` makes the disk again; otherwise it is empty. */
  readonly restored: string;
  /** Resources that are destroyed after the disk. */
  readonly dependsOn: ITerraformDependable[];
}

/** The EBS disk of a volume, attached to its agent. AWS makes a snapshot before it deletes the disk, unless the data may go. */
export class Disk extends Construct {
  public readonly volume: EbsVolume;
  public readonly attachment: VolumeAttachment;
  /** The snapshots of all volumes of this name, the newest first. */
  private readonly snapshots: DataAwsEbsSnapshotIds;
  /** Records the disks of this name that existed before this one. */
  private readonly earlier: TerraformData;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: DiskProps,
  ) {
    super(scope, id);
    const { clusterName, volumeName, holder } = props;
    const filter = [
      { name: `tag:${CLUSTER_TAG}`, values: [clusterName] },
      { name: `tag:${VOLUME_TAG}`, values: [volumeName] },
    ];
    this.snapshots = new DataAwsEbsSnapshotIds(this, "Snapshots", { owners: ["self"], filter });
    const { friendlyUniqueId: namesakes } = new DataAwsEbsVolumes(this, "Namesakes", { filter });
    this.earlier = new TerraformData(this, "Earlier", {
      input: `\${join(", ", data.aws_ebs_volumes.${namesakes}.ids)}`,
      dependsOn: props.dependsOn,
      lifecycle: { ignoreChanges: ["input"] },
    });
    this.volume = this.createVolume();
    this.attachment = new VolumeAttachment(this, "Attachment", {
      deviceName: props.deviceName,
      instanceId: instanceIdOf(holder.host),
      volumeId: this.volume.id,
      // The agent has unmounted it by then. One that hangs would never let go of it.
      forceDetach: true,
    });
  }

  /** Lines that report what the removal of the disk has retained, and how to delete that. */
  public get kept(): string {
    const { clusterName, volumeName, deleteOnRemoval } = this.props;
    if (deleteOnRemoval === true) return "";
    const region = `--region ${this.snapshots.region}${profileOption(this)}`;
    const filters = `Name=tag:${CLUSTER_TAG},Values=${clusterName} Name=tag:${VOLUME_TAG},Values=${volumeName}`;
    return (
      `The data of the volume ${volumeName} is kept as a snapshot. To delete all its snapshots, also its backups, run:\n` +
      `  aws ec2 describe-snapshots ${region} --owner-ids self --filters ${filters} --query 'Snapshots[].SnapshotId' --output text` +
      ` | xargs -r -n 1 aws ec2 delete-snapshot ${region} --snapshot-id\n`
    );
  }

  /**
   * Checks that stop a plan before it changes anything.
   *
   * @param isNew expression that is true if this plan adds the volume
   */
  public checks(isNew: string): Postcondition[] {
    const { sizeGiB, holder } = this.props;
    const [liveSize, zone] = [this.liveSize(), this.declaredZone()];
    const liveZone = `aws_ebs_volume.${this.volume.friendlyUniqueId}.availability_zone`;
    return [
      ...this.retainedDataCheck(isNew),
      ...this.earlierDiskCheck(isNew),
      this.check(
        `${liveSize} <= ${sizeGiB}`,
        `'sizeGiB' must be at least \${${liveSize}}, the size of its disk, got ${sizeGiB}. AWS cannot shrink a disk. ` +
          "For a smaller one, add another volume, and copy the data with cdktf-mesos backup --to and restore --from.",
      ),
      this.check(
        `${zone} == ${liveZone}`,
        `its disk is in \${${liveZone}}, but its agent ${holder.machine} would now be made in \${${zone}}. Undo the change of the ` +
          "subnets. Or give the volume an agent in the new zone, and run: npx cdktf-mesos move-volume",
      ),
    ];
  }

  private createVolume(): EbsVolume {
    const { clusterName, volumeName, sizeGiB, holder, restored, useKeptData, useAnyData, deleteOnRemoval } =
      this.props;
    const given = this.readSnapshot("Restored", restored);
    const kept = useKeptData === true || useAnyData === true ? `${this.snapshotIds}[0], ` : "";
    return new EbsVolume(this, "Resource", {
      availabilityZone: holder.zone,
      size: sizeGiB,
      type: "gp3",
      encrypted: true,
      kmsKeyId: holder.keyArn,
      snapshotId: `\${try(${given}[0].id, ${kept}null)}`,
      finalSnapshot: deleteOnRemoval !== true,
      tags: { ...tags(clusterName, `volume-${volumeName}`), [VOLUME_TAG]: volumeName },
      // The provider waits for the snapshot, by default for 10 minutes.
      timeouts: { delete: "12h" },
      dependsOn: [...this.props.dependsOn, this.earlier],
      lifecycle: {
        // A change of the first four would replace the disk. You may change the type by hand.
        ignoreChanges: ["availability_zone", "encrypted", "kms_key_id", "snapshot_id", "type"],
        // checked in the plan, because a restore deletes the old disk first
        precondition: [this.fitCheck(given)],
      },
    });
  }

  private retainedDataCheck(isNew: string): Postcondition[] {
    const { useKeptData, useAnyData, startEmpty } = this.props;
    if (startEmpty === true) return [];
    const ids = this.snapshotIds;
    const missing =
      "'useKeptData' is true, but this region has no snapshot of a volume with this name and cluster. For an empty volume, remove it.";
    const found =
      `an earlier volume of this name has left data, last in the snapshot \${try(${ids}[0], "")}. ` +
      "To use it, set 'useKeptData' of the volume to true. For an empty volume, set 'startEmpty'. " +
      "For a ComposeApplication, declare a Volume of this name and size with that property, and pass it as 'volume'.";
    if (useKeptData !== true && useAnyData !== true)
      return [this.check(`!(${isNew}) || length(${ids}) == 0`, found)];
    const newest = this.readSnapshot("Newest", `try(${ids}[0], "")`);
    return [
      ...(useAnyData === true ? [] : [this.check(`!(${isNew}) || length(${ids}) > 0`, missing)]),
      this.fitCheck(`[for newest in ${newest} : newest if ${isNew}]`),
    ];
  }

  /** A disk that the state does not know has newer data than any snapshot. */
  private earlierDiskCheck(isNew: string): Postcondition[] {
    if (this.props.startEmpty === true) return [];
    const ids = `terraform_data.${this.earlier.friendlyUniqueId}.input`;
    const found =
      `this volume is not in the Terraform state, but its disk \${${ids}} still exists. Deploy where the state is. If that is lost, make a ` +
      "snapshot of the disk with the same tags, delete the disk, and set 'useKeptData' of the volume. For an empty volume, set 'startEmpty'. " +
      "If you are moving the volume here from another stack, set 'useKeptData', and deploy that stack first.";
    return [this.check(`!(${isNew}) || ${ids} == ""`, found)];
  }

  /** Expression for a list with the snapshot whose id an expression gives. It is empty if that id is. */
  private readSnapshot(id: string, snapshotId: string): string {
    const snapshot = new DataAwsEbsSnapshot(this, id, { snapshotIds: [`\${${snapshotId}}`] });
    snapshot.addOverride("count", `\${${snapshotId} == "" ? 0 : 1}`);
    return `data.aws_ebs_snapshot.${snapshot.friendlyUniqueId}`;
  }

  /** Checks that the disk can be made from the snapshot in a list. */
  private fitCheck(snapshots: string): Postcondition {
    const { sizeGiB } = this.props;
    return this.check(
      `alltrue([for one in ${snapshots} : one.volume_size <= ${sizeGiB} && one.state == "completed"])`,
      `the snapshot must be completed, and of at most ${sizeGiB} GiB. Wait until it is, or deploy a larger 'sizeGiB'.`,
    );
  }

  private get snapshotIds(): string {
    return `data.aws_ebs_snapshot_ids.${this.snapshots.friendlyUniqueId}.ids`;
  }

  /** Expression for the size that the disk has before this plan. */
  private liveSize(): string {
    const filter = [{ name: "volume-id", values: [readInPlan(this, "Id", this.volume.id)] }];
    return `data.aws_ebs_volume.${new DataAwsEbsVolume(this, "Live", { filter }).friendlyUniqueId}.size`;
  }

  /** Expression for the zone of the agent's next machine. */
  private declaredZone(): string {
    const { subnetId, zone } = this.props.holder;
    if (subnetId === undefined) return `local.${new TerraformLocal(this, "Zone", zone).friendlyUniqueId}`;
    const id = readInPlan(this, "SubnetId", subnetId);
    return `data.aws_subnet.${new DataAwsSubnet(this, "Subnet", { id }).friendlyUniqueId}.availability_zone`;
  }

  private check(condition: string, message: string): Postcondition {
    return { condition: `\${${condition}}`, errorMessage: `${this.node.scope?.node.path}: ${message}` };
  }
}
