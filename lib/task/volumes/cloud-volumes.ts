import { dependable, type LocalExecProvisioner, type Postcondition } from "cdktf";
import type { Construct } from "constructs";
import { VOLUME_SOURCES } from "../../contracts/terraform-names";
import { preserveValue } from "../../private/preserved-value";
import { TerraformData } from "../../private/terraform-data";
import { instanceIdOf } from "../../ssh/mesos-host";
import { type CloudVolumePlan, planCloudVolume } from "./cloud-volume-plan";
import { Disk } from "./disk";
import { type IVolume, PlacedVolume, type VolumeProps } from "./volume";
import type { CloudAgent } from "./volume-agent";
import type { VolumeHost } from "./volume-host";
import {
  firstData,
  type OwnVolumeOptions,
  type RegisteredVolume,
  Volumes,
  type VolumesProps,
} from "./volumes";
import { stackVariable } from "../../private/shared-children";
import { INSTEAD } from "../../contracts/condition-marks";

/** The time of the plan, which a new resource records. It shows whether this plan creates the resource, before its id is known. */
const NOW = "plantimestamp()";

/** Expression that is true in the checks of a volume's record if this plan adds the volume. */
const IS_NEW = `self.input.created == ${NOW}`;

/** The volumes of a cluster on AWS: EBS disks, and folders on the agents' own disks. */
export class CloudVolumes extends Volumes {
  private readonly plans = new Map<string, CloudVolumePlan>();

  constructor(
    cluster: Construct,
    id: string,
    private readonly props: VolumesProps,
    private readonly holders: readonly CloudAgent[],
  ) {
    super(
      cluster,
      id,
      props,
      { identity: props.home ?? cluster, isOnAws: true, all: holders },
      { isOnAws: true },
    );
    this.removal.addOverride("triggers_replace", "${each.value.mount}");
  }

  protected get defaultHost(): string | undefined {
    const { holders } = this;
    return (
      holders.find(({ master }) => master !== undefined) ?? holders.find(({ group }) => group === undefined)
    )?.name;
  }

  /** @throws ValidationError naming the property, the value and the fix */
  protected create(name: string, props: VolumeProps & OwnVolumeOptions): IVolume {
    const { cluster, plans, isImported } = this;
    this.validate(name, props);
    const others = new Map([this, ...this.inOtherStacks].flatMap((one) => [...one.plans]));
    const plan = planCloudVolume(cluster, name, props, { agents: this.holders, isImported }, others);
    plans.set(name, plan);
    const { machine, host, group: agentGroup } = plan.agent;
    const agent = this.agent(plan.agent);
    const place = { cluster, host: plan.agent.name, agentGroup, agent, offered: agent.offered };
    const volume = new PlacedVolume(this, name, this.props.clusterName, place);
    const description =
      "Set by cdktf-mesos renew, replace and restore, for the volumes whose data they take care of";
    stackVariable(this, VOLUME_SOURCES, { type: "map(string)", default: {}, nullable: false, description });
    const { disk } = plan;
    const own =
      disk === undefined
        ? this.addFolder(volume, agent, plan.agent, props)
        : this.addDisk(volume, agent, plan.agent, { ...props, ...disk });
    this.register({ ...own, volume, options: props, machine: host, facts: { machine, ...own.facts } });
    return volume;
  }

  private addFolder(volume: IVolume, agent: VolumeHost, holder: CloudAgent, props: VolumeProps): Own {
    const record = this.createRecord(volume, agent, {
      kind: "a folder",
      carrier: instanceIdOf(holder.host),
      command: `create ${volume._place.folder} ${firstData(props)}`,
      checks: [],
      loss:
        `this deploy would replace ${holder.machine}, or that machine is gone. The volume is a folder on its disk. ` +
        "This command replaces the machine, and copies the folder if it still can:\n" +
        // Terraform wraps lines that are not indented.
        `  npx cdktf-mesos replace ${holder.name}`,
    });
    agent.add(volume);
    return { record, fate: "delete", kept: "", mount: "" };
  }

  private addDisk(
    volume: IVolume,
    agent: VolumeHost,
    holder: CloudAgent,
    props: VolumeProps & NonNullable<CloudVolumePlan["disk"]>,
  ): Own {
    const { volumeName } = volume;
    const disk = new Disk(volume, "Disk", {
      ...props,
      volumeName,
      holder: this.isImported ? { ...holder, subnetId: undefined } : holder,
      clusterName: this.props.clusterName,
      restored: `lookup(var.${VOLUME_SOURCES}, ${this.keyOf(volume)}, "")`,
      dependsOn: [this.report],
    });
    const { id, region, friendlyUniqueId } = disk.volume;
    const device = `${id}:${disk.attachment.deviceName}`;
    const record = this.createRecord(volume, agent, {
      kind: "a disk",
      carrier: id,
      command: `create-disk ${device} ${firstData(props)}`,
      // A move replaces the record, but the volume is not new.
      checks: disk.checks(`${IS_NEW} && !contains(keys(var.${VOLUME_SOURCES}), ${this.keyOf(volume)})`),
      loss:
        "its disk is gone, or this deploy would replace it with an empty one. To make it again from a snapshot, run:\n" +
        `  npx cdktf-mesos restore ${volumeName} SNAPSHOT\n` +
        "For an empty volume, remove it from the code, deploy, and declare it again.",
    });
    agent.add(volume, `${device}:${props.sizeGiB}`);
    // mounted again after somebody has detached it
    agent.offered.addOverride(`triggers.attachment_${volumeName}`, disk.attachment.id);
    record.dependsOn = [...(record.dependsOn ?? []), dependable(disk.attachment)];
    const isRetained = props.deleteOnRemoval !== true;
    guardDestroy(volume, record, isRetained);
    const facts = { disk: { id, region, address: `aws_ebs_volume.${friendlyUniqueId}`, kept: isRetained } };
    return {
      record,
      fate: isRetained ? "keep" : "discard",
      kept: disk.kept,
      mount: disk.attachment.id,
      facts,
    };
  }

  /** Creates the resource that creates a volume on its agent, once, and stops later plans that would lose its data. */
  private createRecord(volume: IVolume, agent: VolumeHost, props: RecordProps): TerraformData {
    const { host } = volume._place;
    const carrier = new TerraformData(volume, "Carrier", {
      input: `\${${NOW}}`,
      triggersReplace: { id: props.carrier },
      lifecycle: { ignoreChanges: ["input"] },
    });
    const isSame = [
      ...[IS_NEW, `terraform_data.${carrier.friendlyUniqueId}.input != ${NOW}`],
      `contains(keys(var.${VOLUME_SOURCES}), ${this.keyOf(volume)})`,
      // that has its own message
      `self.input.place != "${props.kind} on ${host}"`,
    ];
    const loss = {
      condition: `\${${isSame.join(" || ")}}`,
      errorMessage: `${volume.node.path}: ${props.loss}`,
    };
    const record = new TerraformData(volume, "Record", {
      input: { created: `\${${NOW}}`, host },
      dependsOn: [agent.scripts, carrier],
      provisioners: agent.run(props.command),
      lifecycle: { ignoreChanges: ["input.created"], postcondition: [loss, ...props.checks] },
    });
    preserveValue(record, "place", `"${props.kind} on ${host}"`, (live) =>
      movedFrom(volume, props.kind, live),
    );
    return record;
  }

  /** Expression for the key of a volume in the variable. */
  private keyOf({ volumeName }: IVolume): string {
    return `"${this.props.clusterName}/${volumeName}"`;
  }
}

/** The parts of a volume in which disks and folders differ. */
type Own = Omit<RegisteredVolume, "volume" | "options" | "machine">;

interface RecordProps {
  readonly kind: string;
  /** Id of the disk or machine with which the data would go. */
  readonly carrier: string;
  /** Arguments of the script `volumes` that create it. */
  readonly command: string;
  readonly checks: readonly Postcondition[];
  /** Error message for a plan with another carrier. */
  readonly loss: string;
}

/**
 * Stops a destroy before it deletes a disk that the code wants kept. Terraform takes `final_snapshot` from the state, so it makes no
 * snapshot until a deploy has recorded the change.
 */
function guardDestroy({ node }: IVolume, record: TerraformData, isRetained: boolean): void {
  record.addOverride("input.kept", isRetained);
  if (!isRetained) return;
  const guard: LocalExecProvisioner = {
    type: "local-exec",
    when: "destroy",
    command: '[ "$KEPT" = true ] || { echo "$REFUSAL"; exit 1; }',
    environment: {
      KEPT: "${self.input.kept}",
      REFUSAL: `${node.path}: the last deploy had 'deleteOnRemoval', so AWS would make no snapshot. Deploy once, then destroy.`,
    },
  };
  record.provisioners = [...(record.provisioners ?? []), guard];
}

/** Error message for a live volume with another agent, or of the other kind. */
function movedFrom({ node, _place: { host } }: IVolume, kind: string, live: string): string {
  return (
    `${node.path}: the volume is declared as ${kind} on ${host}, but it is ${live}, and a deploy does not move its data. ` +
    `A folder cannot become a disk, nor the reverse. To move the volume to another agent, make no other edit, and run:\n  ${INSTEAD.moveVolume}`
  );
}
