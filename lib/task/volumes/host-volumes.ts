import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { guestOn } from "../../private/environments";
import { preserveValue } from "../../private/preserved-value";
import { validateKind } from "../../private/property-kinds";
import { referencesIn } from "../../private/references";
import { TerraformData } from "../../private/terraform-data";
import { instanceIdOf, type MesosHost } from "../../ssh/mesos-host";
import { type HostVolumeProps, type IVolume, PlacedVolume } from "./volume";
import type { VolumeAgent } from "./volume-agent";
import { firstData, type OwnVolumeOptions, Volumes, type VolumesProps } from "./volumes";
import { INSTEAD } from "../../contracts/condition-marks";

/** The volumes of a cluster on hosts of your own: folders on its agents. */
export class HostVolumes extends Volumes {
  constructor(
    cluster: Construct,
    id: string,
    private readonly props: VolumesProps,
    private readonly holders: readonly VolumeAgent[],
  ) {
    super(
      cluster,
      id,
      props,
      { identity: props.home ?? cluster, isOnAws: false, all: holders },
      {
        owner: '${try(self.output.owner, "")}',
      },
    );
    this.removal.addOverride("input.owner", "${each.value.owner}");
  }

  protected get defaultHost(): string | undefined {
    const name = this.holders[0]?.name;
    return Token.isUnresolved(name) ? undefined : name;
  }

  /** @throws ValidationError when the name is not valid or is taken, or the host is no agent */
  protected create(name: string, props: HostVolumeProps & OwnVolumeOptions): IVolume {
    this.validate(name, props);
    const holder = this.holderOf(name, props.host);
    const { name: host, host: machine } = holder;
    const [agent, instanceId] = [this.agent(holder), instanceIdOf(machine)];
    const place = { cluster: this.cluster, host, instanceId, agent, offered: agent.offered };
    const volume = new PlacedVolume(this, name, this.props.clusterName, place);
    const { folder, resource } = volume._place;
    const data = firstData(props);
    // A volume may also come back to the cluster's own stack, and name another host than that of its data.
    const checksName = this.isImported || data === "empty";
    const mayGo = props.deleteOnRemoval === true;
    const fate = mayGo ? "delete" : "keep";
    const claimant = this.props.owner?.();
    // A claim keeps the name of its stack, and only an environment cannot be renamed.
    const stack = claimant?.project && guestOn(this.cluster) && `${claimant.stack} ${claimant.project}`;

    const record = new TerraformData(volume, "Record", {
      dependsOn: [agent.scripts],
      provisioners: agent.runAll([
        // The claim may be that of an importer's copy, which still uses the data.
        ...(stack && !claimant.isImporter ? [`inherit ${folder} ${stack}`] : []),
        ...(checksName ? [`check-name ${resource} ${folder} ${data}`] : []),
        `create ${folder} ${data} \${self.id}`,
        ...(stack ? [`claim ${folder} ${stack} ${resource} ${fate} \${self.id}`] : []),
      ]),
    });
    preserveValue(record, "host", JSON.stringify(host), (live) => movedFrom(volume, live));
    agent.add(volume);
    const report = mayBeManaged(machine)
      ? `If Terraform deletes the server ${host}, the data of the volume ${name} is lost with it. To delete only the data`
      : `The data of the volume ${name} is kept on ${host}. To delete it`;
    const owner = record.getStringAttribute("id");
    this.register({
      volume,
      options: props,
      machine,
      record,
      owner,
      fate,
      kept: mayGo ? "" : `${report}, run there: sudo rm -r ${folder}\n`,
    });
    return volume;
  }

  private holderOf(name: string, host: string | undefined): VolumeAgent {
    const { cluster } = this;
    validateKind(cluster, "host", host, { kind: "text" });
    if (Token.isUnresolved(host)) {
      throw new ValidationError(
        cluster,
        `'host' of the volume "${name}" must be known at synth, got a token`,
      );
    }
    const { holders } = this;
    const holder = holders.find((one) => host === undefined || one.name === host);
    if (holder !== undefined) return holder;
    const named = holders.filter((one) => one.host.host === host).map((one) => JSON.stringify(one.name));
    const fix =
      named.length > 0
        ? `an agent with a name is known by that: ${named.join(" or ")}`
        : "keep an agent in the list as long as it holds a volume";
    throw new ValidationError(
      cluster,
      `'host' of the volume "${name}" must be one of 'agents', got ${JSON.stringify(host)}; ${fix}`,
    );
  }
}

/** Whether a host may be a server that the program creates, and that a destroy deletes. */
function mayBeManaged({ host, instanceId }: MesosHost): boolean {
  return referencesIn([host, instanceId]).some(({ identifier }) => !/^(?:var|data)\./.test(identifier));
}

/** Error message for a live volume with another host. */
function movedFrom({ node, _place: { host } }: IVolume, live: string): string {
  return (
    `${node.path}: 'host' is ${host}, but the volume's data is on ${live}, and a deploy does not move it. Set 'host' to ${live} ` +
    `('volumeHost' of a ComposeApplication, or in the demo shop's context.hosts). If that host only has another address now, give it the 'name' ${live}. ` +
    // Terraform wraps lines that are not indented.
    `If that host is lost, restore the volume's backup on the new one:\n  ${INSTEAD.recover}\n` +
    `To move the volume with its data, make no other edit, and run:\n  ${INSTEAD.moveVolume}`
  );
}
