import type { TerraformProvider } from "cdktf";
import type { MachineSize } from "../../machine/instance-type";
import type { MachineImage } from "../../machine/machine-image";
import type { INetwork } from "../../network/i-network";
import type { WeaveNetwork } from "../../network/weave-network";
import type { LauncherOptions } from "../../deployment/task-registry-props";
import type { NodeOptions } from "../../machine/setup/machine-options";
import type { SshAccess } from "../../ssh/ssh-access";
import type { OutboundRule } from "../../access/firewall/outbound-rule";

/** Properties for `MesosCluster`. */
export interface MesosClusterOptions extends LauncherOptions, NodeOptions {
  /**
   * Name of the cluster: at most 32 lower-case letters, digits and hyphens, beginning with a letter.
   *
   * The names of all resources begin with it, and it is the value of their tag `cdktf-mesos:cluster`.
   */
  readonly clusterName: string;
  /**
   * The network the machines are in. A live cluster cannot move to another one.
   *
   * To change the settings of the default later, declare it beside the cluster, and add `Network` to the cluster's id: for a cluster
   * `Mesos`, that is `new Network(stack, "MesosNetwork", { networkName: clusterName })`.
   *
   * @default - a new `Network` with the name of the cluster, and public subnets in 2 zones
   */
  readonly network?: INetwork;
  /** Name of the EC2 key pair whose public key the machines accept. A change applies to new machines only. */
  readonly keyName: string;
  /** SSH access from the machine that runs Terraform to the nodes. */
  readonly ssh: SshAccess;
  /**
   * Networks that may open SSH connections to the machines, like `["203.0.113.7/32"]`. The list may be empty if
   * `bastionSecurityGroupId` is set.
   */
  readonly adminCidrs: string[];
  /**
   * Id of a security group of your own whose members, like a bastion, may open SSH connections to the machines too. The
   * rules of that group must allow outbound SSH to `masterSecurityGroupId` and `agentSecurityGroupId`.
   *
   * @default - only `adminCidrs` may open SSH connections
   */
  readonly bastionSecurityGroupId?: string;
  /**
   * Further destinations to which all agents, and so all tasks, may connect: a database in the VPC, a mail server or another service.
   * A change replaces no machine and restarts no task.
   *
   * @default - outside the cluster, tasks reach only TCP ports 80 and 443
   */
  readonly outbound?: OutboundRule[];
  /**
   * Number of masters: 1, or 3 or 5 in a network with at least 2 zones. A live cluster can only go from 1 to 3, with `cdktf-mesos add-masters`.
   *
   * @default 1
   */
  readonly masterCount?: number;
  /**
   * Instance type of the masters, x86-64.
   *
   * @default "t3.small"
   */
  readonly masterType?: string;
  /**
   * Whether each master is an agent too, so that one machine can be the whole cluster. With one machine, all services are down while it
   * reboots or is replaced.
   *
   * A live machine keeps its roles, so a deploy refuses a change. For a single master, `cdktf-mesos renew --accept` carries it out.
   *
   * Before such a change, set `agentCount` and the `agent` of each volume explicitly and deploy, because their defaults depend on it.
   *
   * @default false
   */
  readonly mastersRunTasks?: boolean;
  /**
   * CPUs and memory each master offers to tasks, with `mastersRunTasks`. Required if the library does not know the size of `masterType`.
   * A change applies to new machines only.
   *
   * @default - from `masterType`: all its CPUs, and its memory minus an eighth and 1280 MiB, but at least five eighths of it
   */
  readonly masterResources?: MachineSize;
  /**
   * Number of agents, from 1 to 1000. It may change at any time. With `mastersRunTasks`, it counts the other agents, and may be 0.
   *
   * @default - 3, or 0 with `mastersRunTasks`
   */
  readonly agentCount?: number;
  /**
   * Instance type of the agents, x86-64.
   *
   * @default "t3.large"
   */
  readonly agentType?: string;
  /**
   * CPUs and memory each agent offers to tasks. Required if the library does not know the size of `agentType`.
   *
   * @default - from `agentType`: all its CPUs, and its memory minus an eighth and 1 GiB
   */
  readonly agentResources?: MachineSize;
  /**
   * The Weave network that connects the tasks.
   *
   * @default - a `WeaveNetwork` with its defaults
   */
  readonly weave?: WeaveNetwork;
  /**
   * Image of the machines. A change applies to new machines only. On a live cluster, the new image must have the same SSH user.
   *
   * @default MachineImage.ubuntu2404()
   */
  readonly image?: MachineImage;
  /**
   * Whether the machines are in public subnets and have public addresses. Each master then needs an Elastic IP (quota:
   * 5 per AWS account).
   *
   * @default - true unless the network has private subnets
   */
  readonly publicAddresses?: boolean;
  /**
   * ARN of the KMS key that encrypts the machines' volumes. A change applies to new machines only. For groups that AWS scales, the
   * synth prints how to let AWS use the key.
   *
   * @default - the account's default key for EBS
   */
  readonly volumeKeyArn?: string;
  /**
   * Days to keep the output of tasks in CloudWatch: 1, 3, 5, 7, 14, 30 or another retention period that CloudWatch accepts. AWS
   * charges by the size of the output. Only new agents send theirs.
   *
   * @default - the output is on the agents only, and is gone with them
   */
  readonly taskLogDays?: number;
  /**
   * Whether the first deploy continues if a cluster of the same name already runs in the region. Usually, that means that its Terraform
   * state is missing here.
   *
   * @default false
   */
  readonly allowSameName?: boolean;
  /**
   * Size of each agent's root disk in GiB, from 20 to 2048. It holds images, logs and folder volumes. A change applies to new machines only;
   * `cdktf-mesos renew` replaces those whose disk is smaller.
   *
   * @default 50
   */
  readonly rootDiskGiB?: number;
  /**
   * Size of each master's root disk in GiB, from 20 to 2048. A change applies to new machines only;
   * `cdktf-mesos renew` replaces those whose disk is smaller.
   *
   * @default - 20, or that of an agent with `mastersRunTasks`
   */
  readonly masterRootDiskGiB?: number;
  /**
   * The `AwsProvider` of the cluster, and of its volumes, load balancers, tasks and jobs. A plan stops if a live cluster is in another
   * region or account.
   *
   * @default - that of `network`, or else the stack's default provider
   */
  readonly provider?: TerraformProvider;
}

/** Properties for `MesosCluster` that include a network. */
export interface MesosClusterProps extends MesosClusterOptions {
  /**
   * The network of the machines. Other languages cannot make an inherited property required.
   *
   * @jsii ignore
   */
  readonly network: INetwork;
}
