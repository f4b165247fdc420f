import { TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import type { CloudConfig } from "../../machine/cloud-config";
import { Machine } from "../../machine/machine";
import { contentEndings, userDataBase64 } from "../../machine/user-data-base64";
import type { AgentMember } from "../../task/placement/agent-pool";
import { retainSubnets } from "../live-cluster-rules/retained-subnets";
import { type MesosHost, withDefaultName } from "../../ssh/mesos-host";
import { agentSubnets, ipv6Count, type NodeGroupProps } from "./node-group";

/** Properties for `Agents`. */
export interface AgentsProps extends NodeGroupProps {
  readonly count: number;
  readonly instanceProfile: string;
  readonly userData: CloudConfig;
  /**
   * Name of their group.
   *
   * @default - the agents that every cluster has
   */
  readonly group?: string;

  /**
   * Subnets they are spread over.
   *
   * @default - those of the network
   */
  readonly subnetIds?: string[];
}

/** Agents, spread over the zones. When their number changes, only the last ones are added or removed. */
export class Agents extends Construct {
  /** The agents as Terraform reaches them. */
  public readonly hosts: MesosHost[];
  /** The agents as masters know them. */
  public readonly members: AgentMember[];
  public readonly machines: Machine[];

  constructor(scope: Construct, id: string, props: AgentsProps) {
    super(scope, id);
    const { publicAddresses, group } = props;
    const name = group === undefined ? "agent" : `agent-${group.toLowerCase()}`;
    // All agents share one copy: a thousand copies would be nine tenths of the synthesized configuration.
    const text = userDataBase64(this, props.userData);
    const userData = new TerraformLocal(this, "UserData", text);
    const userDataEndings = contentEndings(text);
    const subnetIds = props.subnetIds ?? agentSubnets(props);
    this.machines = Array.from({ length: props.count }, (_, index) => {
      const subnetId = subnetIds[index % subnetIds.length] as string;
      const machine = new Machine(this, `Agent${index + 1}`, {
        ...props,
        userDataBase64: userData.asString,
        userDataEndings,
        part: `${name}-${index + 1}`,
        attachment: {
          subnetId,
          securityGroupIds: [props.securityGroupId],
          publicAddress: publicAddresses,
          ipv6Count: props.network.publicSubnetIds.includes(subnetId) ? ipv6Count(props) : undefined,
        },
      });
      machine.preserveType(index === 0 ? props.typeRefusal?.(machine.address) : undefined);
      return machine;
    });
    retainSubnets(this, props.network, this.machines);
    const instances = this.machines.map(({ instance }) => instance);
    this.hosts = this.machines.map(({ declared, instance: { id, publicIp, privateIp } }) =>
      withDefaultName(declared.part, { host: publicAddresses ? publicIp : privateIp, instanceId: id }),
    );
    const prefix = group === undefined ? "" : `${group}-`;
    this.members = instances.map(({ id, privateIp }, index) => ({
      key: `${prefix}${index + 1}`,
      instanceId: id,
      address: privateIp,
    }));
  }
}
