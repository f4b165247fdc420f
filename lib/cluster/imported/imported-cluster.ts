import { Lazy, Token, type TerraformProvider } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { followProvider } from "../../private/aws-provider";
import { refuseErroredState } from "../../private/errored-state";
import { hideFromGit } from "../../private/hide-from-git";
import { validateOwnerName } from "../../private/owner-name";
import type { TerraformData } from "../../private/terraform-data";
import type { MachineSize } from "../../machine/instance-type";
import { checkedProps } from "../../private/checked-props";
import { addVolume, type AnyVolumeProps } from "../add-volume";
import { validateAgentResources, validateInstanceType } from "../common/agent-size";
import { TaskRegistry } from "../../deployment/task-registry";
import { type LauncherOptions, type TaskRegistryProps } from "../../deployment/task-registry-props";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import { childOf } from "../../private/shared-children";
import { Outbound } from "../../access/firewall/outbound";
import { CloudVolumes } from "../../task/volumes/cloud-volumes";
import { HostVolumes } from "../../task/volumes/host-volumes";
import type { IVolume } from "../../task/volumes/volume";
import type { VolumeAgents } from "../../task/volumes/volume-agent";
import type { Volumes, VolumesProps } from "../../task/volumes/volumes";
import { otherKeyFiles, validateLogins } from "../../ssh/host-logins";
import { machineOutput, type MesosHost, machineName } from "../../ssh/mesos-host";
import { checkPrivateKey, waitFor } from "../../ssh/private-key";
import { Protection } from "../../task/properties/protection-options";
import { resolveSshAccess, type SshAccess, validateHost } from "../../ssh/ssh-access";
import {
  validateFlag,
  validateForm,
  validateIdentifier,
  validateWholeNumber,
} from "../../private/value-checks";
import { preservePathOfNamed } from "../../private/rename-guard";

/** Attributes of an existing Mesos cluster, for `MesosCluster.fromAttributes`. */
export interface MesosClusterAttributes extends LauncherOptions {
  /** Name of the cluster: at most 32 lower-case letters, digits and hyphens, beginning with a letter. */
  readonly clusterName: string;
  /**
   * Hosts that launch the tasks: either a single host of any kind, or all masters of the cluster, because the
   * leading one launches.
   *
   * When you replace a machine, change its `instanceId`, so that it gets its files. Other clusters must not use the same id, so include the
   * host's name.
   */
  readonly masters: MesosHost[];
  /**
   * Address by which `mesos-execute --master` finds the leading master, like `zk://10.0.0.4:2181/mesos` or
   * `10.0.0.4:5050`.
   */
  readonly masterUrl: string;
  /** SSH access from the machine that runs Terraform to the hosts. */
  readonly ssh: SshAccess;
  /**
   * Whether this library has not set up the cluster. Its tasks then have no protection and no fixed addresses, and the synth refuses
   * properties that need our agents, such as `files`.
   *
   * @default - true if `protection` is `Protection.OFF`
   */
  readonly plainMesos?: boolean;
  /**
   * Number of agents, from 1 to 1000. If it and `agentResources` are set, synth refuses tasks that do not fit.
   *
   * @default - unknown: synth does not check whether all tasks fit together
   */
  readonly agentCount?: number;
  /**
   * Whether a master is an agent too; `agentCount` includes such masters. `Monitoring` and the command `reach` need to know this.
   *
   * @default false
   */
  readonly mastersRunTasks?: boolean;
  /**
   * CPUs and memory each agent offers to tasks.
   *
   * @default - unknown: synth does not check whether tasks fit
   */
  readonly agentResources?: MachineSize;
  /**
   * Instance type of the masters. Synth warns of more tasks than it can hold.
   *
   * @default - unknown: synth warns only of more tasks than any master can hold
   */
  readonly masterType?: string;
  /**
   * ARN of the masters' IAM role: `masterRoleArn` of a `MesosCluster`. The role gets the right to read the secrets in
   * AWS that tasks use, so the stack needs the AWS provider.
   *
   * @default - unknown: if tasks use secrets in AWS, grant the right yourself
   */
  readonly masterRoleArn?: string;
  /**
   * ARNs of the agents' IAM roles: `agentRoleArns` of a `MesosCluster`. The roles get the right to pull the images of tasks from
   * Amazon ECR, so the stack needs the AWS provider.
   *
   * @default - unknown: if tasks have images in Amazon ECR, grant the right yourself
   */
  readonly agentRoleArns?: string[];
  /**
   * The `AwsProvider` for the roles, rights and image repositories of this stack's tasks. It must be for the cluster's region and account.
   *
   * @default - the stack's default provider
   */
  readonly provider?: TerraformProvider;
}

/** A cluster of this library in another stack or project. */
export interface ClusterReference {
  readonly attributes: MesosClusterAttributes;
  /** Details that attributes cannot express, such as groups of agents. */
  readonly launcher?: Pick<
    TaskRegistryProps,
    | "agents"
    | "volumeAgents"
    | "agentGroupId"
    | "agentRoleArns"
    | "mirror"
    | "entrance"
    | "routeAccess"
    | "borrowed"
    | "isPlainByDefault"
  >;
  /** A check for which all resources wait. */
  readonly check?: TerraformData;
  /** The cluster itself, if it is in this program. */
  readonly original?: IMesosCluster;
}

/** A cluster whose machines are made elsewhere: the result of `MesosCluster.fromAttributes`, `fromCluster` and `fromProject`. */
export class ImportedCluster extends Construct implements IMesosCluster {
  public readonly clusterName: string;
  public readonly masterUrl: string;
  public readonly masters: MesosHost[];
  public readonly agentCount?: number;
  /** @internal */
  public readonly _registry: TaskRegistry;

  constructor(
    scope: Construct,
    id: string,
    source: MesosClusterAttributes | ((cluster: Construct) => ClusterReference),
  ) {
    super(scope, id);
    const reference: ClusterReference = typeof source === "function" ? source(this) : { attributes: source };
    const { launcher, check, original } = reference;
    const attributes = checkedProps(this, "MesosClusterAttributes", reference.attributes);
    refuseErroredState(this);
    hideFromGit(this);
    followProvider(this, original, attributes.provider);
    validateAttributes(this, attributes);
    const { agentCount, agentResources, masterType, masterRoleArn, agentRoleArns = [] } = attributes;
    this.clusterName = attributes.clusterName;
    preservePathOfNamed(this, "imported", this.clusterName);
    this.masterUrl = attributes.masterUrl;
    this.masters = attributes.masters;
    const hosts = withOwnIds(attributes.masters);
    const ssh = { ...resolveSshAccess(this, attributes.ssh, "ubuntu"), hosts };
    validateLogins(this, { masters: hosts }, ssh);
    const privateKey = checkPrivateKey(this, ssh.privateKeyFile, otherKeyFiles(ssh), attributes.dependsOn);
    const volumes = createVolumes(this, { ...attributes, ssh }, privateKey, launcher?.volumeAgents);
    this._registry = new TaskRegistry(this, "Launcher", {
      clusterName: this.clusterName,
      hosts,
      ssh,
      masterUrl: attributes.masterUrl,
      options: attributes,
      ...plainMesosProps(attributes),
      // services stop before their volumes are removed
      reach: volumes ? [volumes.removal] : [],
      agents: { count: agentCount, resources: agentResources, hasMasters: attributes.mastersRunTasks },
      masterType,
      masterRoleArn,
      agentRoleArns: () => agentRoleArns,
      ...launcher,
      outbound: outboundOf(this, launcher?.agentGroupId),
      borrowed: launcher?.borrowed ?? (volumes && { agents: agentsOutput(volumes) }),
    });
    this.agentCount = this._registry.agentCount;
    this._registry.files.upload();
    waitFor(privateKey, [this], check, volumes?.report);
    if (check !== undefined) waitFor(check, [this]);
  }

  /** See `IEnvironmentCluster`. */
  public addVolume(volumeName: string, props: AnyVolumeProps = {}): IVolume {
    return addVolume(this, this, volumeName, props);
  }
}

function outboundOf(cluster: IMesosCluster, agentGroupId?: string): TaskRegistryProps["outbound"] {
  if (agentGroupId === undefined) return undefined;
  const props = { owner: cluster.clusterName, agentGroupId, rules: [] };
  return () => childOf(cluster, "Outbound", (id) => new Outbound(cluster, id, props));
}

function createVolumes(
  cluster: ImportedCluster,
  { clusterName, ssh, forget = false }: MesosClusterAttributes & Pick<VolumesProps, "ssh">,
  first: TerraformData,
  agents?: VolumeAgents,
): Volumes | undefined {
  if (agents === undefined) return undefined;
  const hosts = agents.all.map(({ host }) => host);
  const owner = () => cluster._registry.owner;
  const props = {
    clusterName,
    ssh: { ...ssh, hosts },
    forget,
    first,
    ready: [first],
    home: agents.identity,
    owner,
  };
  return agents.isOnAws
    ? new CloudVolumes(cluster, "Volumes", props, agents.all)
    : new HostVolumes(cluster, "Volumes", props, agents.all);
}

/** Commands need the logins of the agents to reach this stack's volumes. Without any, the stack reads nothing about them. */
function agentsOutput(volumes: Volumes): unknown {
  return Lazy.anyValue({
    produce: () => (volumes.isEmpty ? [] : volumes.agents.all.map(({ host }) => machineOutput(host))),
  });
}

function plainMesosProps({ plainMesos, protection }: MesosClusterAttributes) {
  const isPlainByDefault = plainMesos === undefined && protection === Protection.OFF;
  return { isPlainMesos: plainMesos ?? isPlainByDefault, isPlainByDefault };
}

/** Host keys are recorded by a machine's id, so hosts that share one get their name in front of it. */
function withOwnIds(masters: readonly MesosHost[]): MesosHost[] {
  return masters.map((master) => {
    const { instanceId } = master;
    const isShared = masters.some((other) => other !== master && other.instanceId === instanceId);
    return instanceId !== undefined && isShared
      ? { ...master, instanceId: `${machineName(master)}_${instanceId}` }
      : master;
  });
}

function validateAttributes(scope: Construct, attributes: MesosClusterAttributes): void {
  validateMasters(scope, attributes.masters);
  // first, because the next error shows the URL
  refusePassword(scope, attributes.masterUrl);
  const rule =
    'a value for the option --master of mesos-execute, like "zk://10.0.0.4:2181/mesos" or "10.0.0.4:5050"';
  validateForm(scope, "masterUrl", attributes.masterUrl, MASTER_URL, rule);
  validateOwnerName(scope, "clusterName", attributes.clusterName);
  const { agentCount, agentResources } = attributes;
  if (agentCount !== undefined) validateWholeNumber(scope, "agentCount", agentCount, [1, 1000]);
  validateAgentResources(scope, agentResources);
  validateFlag(scope, "plainMesos", attributes.plainMesos ?? false);
  const { masterType, masterRoleArn, agentRoleArns = [] } = attributes;
  if (masterType !== undefined) validateInstanceType(scope, "masterType", masterType);
  validateIdentifier(scope, "masterRoleArn", masterRoleArn);
  if (!Token.isUnresolved(agentRoleArns)) {
    for (const roleArn of agentRoleArns) validateIdentifier(scope, "agentRoleArns", roleArn);
  }
}

function validateMasters(scope: Construct, masters: MesosHost[]): void {
  if (masters.length === 0) throw new ValidationError(scope, "'masters' must name at least one host, got []");
  for (const { host, instanceId } of masters) {
    validateHost(scope, "masters.host", host);
    validateIdentifier(scope, "masters.instanceId", instanceId);
  }
}

/**
 * A URL of ZooKeeper, in which Mesos requires a port for each server and a path; the `file://` URL of a file that contains the
 * value; or `HOST:PORT`.
 *
 * @see https://github.com/apache/mesos/blob/master/src/master/detector/detector.cpp
 */
const MASTER_URL =
  /^(?:zk:\/\/(?:[!-~]*@)?[^/,@\s]+:\d+(?:,[^/,@\s]+:\d+)*\/[!-~]+|file:\/\/[!-~]+|(?!\w+:\/\/)[!-~]+)$/;

function refusePassword(scope: Construct, url: string): void {
  if (!/^zk:\/\/[^/@]*:[^/@]*@/.test(url)) return;
  throw new ValidationError(
    scope,
    "'masterUrl' must not contain a password, which Terraform's state would hold in clear text; " +
      "save the URL in a file on each master, and set 'masterUrl' to file:///PATH",
  );
}
