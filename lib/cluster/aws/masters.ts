import { Eip as AwsEip } from "@cdktf/provider-aws/lib/eip";
import { NetworkInterface as AwsNetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import type { CloudConfig } from "../../machine/cloud-config";
import { Machine } from "../../machine/machine";
import { contentEndings, userDataBase64 } from "../../machine/user-data-base64";
import { Network } from "../../network/network";
import { ZoneSubnet } from "../../network/zone-subnet";
import { ownDependencies } from "../../private/own-dependencies";
import { tags } from "../../private/tags";
import { agentSubnets, ipv6Count, type NodeGroupProps } from "./node-group";
import { NodeInstanceProfile } from "./instance-profile";
import { leaveMajority } from "../live-cluster-rules/master-majority";
import { type MasterPlace } from "../common/master-addresses";
import { type MesosHost, withDefaultName } from "../../ssh/mesos-host";
import { preserveMachineRoles } from "../live-cluster-rules/preserved-roles";

/** Properties for `Masters`. */
export interface MastersProps extends NodeGroupProps {
  /** Ranges of their own subnets; none if they are in the subnets of the network. */
  readonly subnetCidrs: string[];
  readonly places: MasterPlace[];
  readonly userData: (index: number) => CloudConfig;
  /**
   * The agents' security group, which masters that run tasks are in too.
   *
   * @default - they run no tasks
   */
  readonly agentGroupId?: string;
}

/**
 * Masters, in subnets of their own or in those of the network. Each has a network interface that outlives its machine, so a
 * replaced master keeps its address, SSH host and security group.
 */
export class Masters extends Construct {
  public readonly hosts: MesosHost[];
  public readonly machines: Machine[] = [];
  /** Resources that must exist before the masters can be reached. */
  public readonly reach: ITerraformDependable[] = [];
  /** Interfaces with addresses in subnets that others use too. Agents created before them could take these addresses. */
  public readonly sharedPlaces: ITerraformDependable[] = [];
  /** ARN of the masters' IAM role. */
  public readonly roleArn: string;
  private readonly instanceProfile: string;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: MastersProps,
  ) {
    super(scope, id);
    const profile = new NodeInstanceProfile(this, "InstanceProfile", {
      owner: props.owner,
      part: "master",
      description: `Masters of the Mesos cluster ${props.owner}; may read the secrets that tasks name`,
    });
    if (props.network instanceof Network) props.network._preservePlace();
    this.roleArn = profile.roleArn;
    this.instanceProfile = profile.instanceProfileName;
    const subnetIds =
      props.subnetCidrs.length === 0
        ? agentSubnets(props)
        : props.subnetCidrs.map((cidr, zone) => this.createSubnet(cidr, zone).subnetId);
    this.hosts = props.places.map((place, index) =>
      this.createMaster(place, index, subnetIds[place.subnet] as string),
    );
  }

  /** Only masters that run tasks have a router. */
  private get ipv6Count(): number | undefined {
    return ipv6Count(this.props, this.props.agentGroupId !== undefined);
  }

  private createSubnet(cidr: string, zone: number): ZoneSubnet {
    const { network, owner, publicAddresses } = this.props;
    const tables = publicAddresses ? network.publicRouteTableIds : network.privateRouteTableIds;
    const subnet = new ZoneSubnet(this, `Subnet${zone + 1}`, {
      vpcId: network.vpcId,
      zone: network.availabilityZones[zone] as string,
      cidr,
      routeTableId: tables[zone] as string,
      tags: tags(owner, `masters-${zone + 1}`),
    });
    if (this.ipv6Count && network instanceof Network) subnet.addIpv6(network._ipv6RangeFor(cidr));
    subnet.preserveZone();
    this.reach.push(subnet.association);
    return subnet;
  }

  private createMaster(place: MasterPlace, index: number, subnetId: string): MesosHost {
    const { props } = this;
    const part = `master-${index + 1}`;
    const scope = new Construct(this, `Master${index + 1}`);
    const networkInterface = new AwsNetworkInterface(scope, "Interface", {
      subnetId,
      privateIps: [place.address],
      ipv6AddressCount: this.ipv6Count,
      securityGroups: [props.securityGroupId, props.agentGroupId ?? []].flat(),
      description: `${props.owner} ${part}`,
      tags: tags(props.owner, part),
    });
    if (props.subnetCidrs.length === 0) this.sharedPlaces.push(networkInterface);
    const address = props.publicAddresses
      ? new AwsEip(scope, "Address", {
          domain: "vpc",
          networkInterface: networkInterface.id,
          dependsOn: ownDependencies(this, props.network.internetAccess),
          tags: tags(props.owner, part),
        })
      : undefined;
    const userData = userDataBase64(scope, props.userData(index));
    const machine = new Machine(scope, "Machine", {
      ...props,
      part,
      instanceProfile: this.instanceProfile,
      attachment: { networkInterfaceId: networkInterface.id, interfaceSubnetId: subnetId },
      userDataBase64: userData,
      userDataEndings: contentEndings(userData),
      dependsOn: [...props.dependsOn, ...(address === undefined ? [] : [address])],
    });
    this.guard(machine, index);
    this.reach.push(machine.instance);
    this.machines.push(machine);
    return withDefaultName(part, {
      host: address?.publicIp ?? place.address,
      instanceId: machine.instance.id,
    });
  }

  /** Refuses the changes that a live master cannot follow. */
  private guard(machine: Machine, index: number): void {
    const { props } = this;
    if (props.typeRefusal !== undefined) {
      machine.preserveType(index === 0 ? props.typeRefusal(machine.address) : undefined);
    }
    const masterCount = props.places.length;
    const runsTasks = props.agentGroupId !== undefined;
    preserveMachineRoles(this.node.scope as Construct, machine, runsTasks, masterCount);
    if (masterCount > 1) {
      const member = { clusterName: props.owner, master: index + 1, masterCount };
      machine.instance.provisioners = [leaveMajority(this, member)];
    }
  }
}
