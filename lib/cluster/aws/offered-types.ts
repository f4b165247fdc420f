import { DataAwsEc2InstanceTypeOfferings } from "@cdktf/provider-aws/lib/data-aws-ec2-instance-type-offerings";
import { DataAwsSubnet } from "@cdktf/provider-aws/lib/data-aws-subnet";
import { TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import type { INetwork } from "../../network/i-network";
import { Network } from "../../network/network";
import { addCheck } from "../../private/preserved-value";
import { terraformLiteral } from "../../private/terraform-literal";
import { defaultNetworkId } from "../live-cluster-rules/preserved-default-network";
import type { MasterCount } from "../live-cluster-rules/master-count";

/** Properties for `OfferedTypes`. */
export interface OfferedTypesProps {
  readonly network: INetwork;
  /** Its record keeps its input from the first deploy on, and all machines wait for it. */
  readonly masterCount: MasterCount;
  /** Condition, in Terraform's language, that is known in every plan. While it is false, AWS is not asked. */
  readonly mayBeNew: string;
}

/** Machines of one type. They take the zones or subnets round-robin. */
interface TypedMachines {
  readonly instanceType: string;
  /** The most that there will be. */
  readonly count: number;
  /** @default - they are in the zones of the network */
  readonly subnetIds?: readonly string[];
}

/**
 * Stops the first plan of a cluster if a zone does not offer the type of a machine in it.
 *
 * A new record notes each kind of machines that fails, and only those can stop a plan. So a live cluster passes, also after AWS has
 * withdrawn its type.
 */
export class OfferedTypes extends Construct {
  constructor(
    scope: Construct,
    id: string,
    private readonly props: OfferedTypesProps,
  ) {
    super(scope, id);
  }

  public checkMasters(machines: TypedMachines): void {
    this.#check("Masters", "'masterType'", machines);
  }

  /** @param group undefined for the agents that every cluster has */
  public checkAgents(machines: TypedMachines, group?: string): void {
    if (group === undefined) this.#check("Agents", "'agentType'", machines);
    else this.#check(`Group-${group}`, `'agentType' of the group "${group}"`, machines);
  }

  /**
   * @param id unique among the kinds
   * @param property the one that sets the type, as messages name it
   */
  #check(id: string, property: string, machines: TypedMachines): void {
    const { record, isGrowing = "false" } = this.props.masterCount;
    const scope = new Construct(this, id);
    const lookup = new DataAwsEc2InstanceTypeOfferings(scope, "Offerings", {
      locationType: "availability-zone",
      filter: [{ name: "instance-type", values: [machines.instanceType] }],
    });
    const found = this.#whileNew(lookup);
    const zones = local(scope, "Zones", this.#zonesOf(scope, machines));
    const offering = `sort(flatten(${found}[*].locations))`;
    // Local Zones have longer names. An existing network may name anything, if no subnet is created in it.
    const isOfRegion = `contains(${found}[*].region, replace(zone, "/[a-z]$/", ""))`;
    const lacking = local(
      scope,
      "Lacking",
      `\${[for zone in distinct(flatten(${zones})) : zone if ${isOfRegion} && !contains(${offering}, zone)]}`,
    );
    record.addOverride(`input.lacks_type.${id}`, `\${length(${lacking}) > 0 && !(${isGrowing})}`);
    const refusal =
      `${terraformLiteral(this.node.scope?.node.path ?? "")}: ${property} must be a type that the zones of its machines offer, got ` +
      `"${machines.instanceType}", which AWS does not offer in \${join(", ", ${lacking})}. ` +
      `%{if length(${offering}) == 0}No zone of this region offers it, so choose another type.` +
      `%{else}These zones offer it: \${join(", ", ${offering})}. Choose another type, or ${this.#otherZones(machines)}.%{endif}`;
    const condition = `length(${lacking}) == 0 || !try(self.input.lacks_type.${id}, false)`;
    addCheck(record, "postcondition", condition, refusal);
  }

  /** The names of zones, or a list of one name where only AWS knows the zone of a subnet. */
  #zonesOf(scope: Construct, { count, subnetIds }: TypedMachines): string[] {
    const { availabilityZones, publicSubnetIds, privateSubnetIds } = this.props.network;
    if (subnetIds === undefined) return availabilityZones.slice(0, count);
    return subnetIds.slice(0, count).map((id, index) => {
      const place = Math.max(publicSubnetIds.indexOf(id), privateSubnetIds.indexOf(id));
      if (place >= 0) return availabilityZones[place] as string;
      const subnet = new DataAwsSubnet(scope, `Subnet${index + 1}`, { id });
      return `\${${this.#whileNew(subnet)}[*].availability_zone}`;
    });
  }

  /** @returns expression for a list with the data source, or an empty one */
  #whileNew(source: DataAwsEc2InstanceTypeOfferings | DataAwsSubnet): string {
    source.addOverride("count", `\${${this.props.mayBeNew} ? 1 : 0}`);
    return `data.${source.terraformResourceType}.${source.friendlyUniqueId}`;
  }

  #otherZones({ subnetIds }: TypedMachines): string {
    const { network } = this.props;
    if (subnetIds !== undefined) return "give the group 'subnetIds' in those zones";
    if (network.node.id === defaultNetworkId(this.node.scope as Construct))
      return "set 'network' to a Network whose 'availabilityZones' are among them";
    return network instanceof Network
      ? "set 'availabilityZones' of the network (in the demo shop: clusterZones) to some of them"
      : "give the network subnets in those zones";
  }
}

/** @returns expression for the value */
function local(scope: Construct, id: string, value: unknown): string {
  return `local.${new TerraformLocal(scope, id, value).friendlyUniqueId}`;
}
