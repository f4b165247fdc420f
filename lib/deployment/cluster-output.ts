import { TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import type { Bastion, ClusterOutput as OutputValue } from "../contracts/output-format";
import { clusterOutputName } from "../contracts/terraform-names";
import { terraformLiteral } from "../private/terraform-literal";
import { machineOutput, type MesosHost } from "../ssh/mesos-host";
import type { ResolvedSshAccess } from "../ssh/ssh-access";
import { outputFormat } from "./format-gate";
import { type SharedCluster, sharedOutput } from "./shared-cluster";
import { addInternalOutput, outputListing } from "../private/internal-output";
import { guestOn } from "../private/environments";
import { RawBlock } from "../private/raw-block";
import { deployedHashOf } from "../private/construct-paths";

/** Properties for `ClusterOutput`. */
export interface ClusterOutputProps {
  /** The cluster's construct. */
  readonly cluster: Construct;
  readonly clusterName: string;
  readonly ssh: ResolvedSshAccess;
  readonly masters: readonly MesosHost[];
  /** The agents, to which groups may still be added. Those of an imported cluster are unknown. */
  readonly agents?: readonly MesosHost[];
  /** The name of the agent at an index, if it belongs to a group. */
  readonly nameInGroup?: (index: number) => string | undefined;
  /** Addresses by which Mesos knows the masters, and the agents. */
  readonly addresses?: () => readonly string[];
  /** Names of the machines that differ from their declaration. */
  readonly outdated?: string[];
  /** Hours in which machines reboot for updates, if they do. */
  readonly rebootHours?: string;
  /** Values for other projects, unless the cluster is imported. */
  readonly shared?: SharedCluster;
  /** Parts of the output that come from the project that creates the cluster. */
  readonly borrowed?: object;
}

/**
 * The output in which the command `cdktf-mesos` finds a cluster.
 *
 * It has only settings, addresses, names and the path of the key, which the state has in resources too, so none of them is ephemeral.
 */
export class ClusterOutput extends Construct {
  /** Name of the output. */
  public readonly name: string;
  /** Gives its value as it is now, with tokens. */
  public readonly value: () => OutputValue;
  private readonly urls: string[] = [];
  private internalUrls?: string[];

  constructor(scope: Construct, id: string, props: ClusterOutputProps) {
    super(scope, id);
    const { cluster, clusterName, ssh, masters, agents = [], outdated = [] } = props;
    const format = Token.asNumber(outputFormat(this));
    this.value = () => ({
      name: clusterName,
      path: terraformLiteral(cluster.node.path),
      ssh_user: ssh.user,
      ssh_port: ssh.port,
      key_file: ssh.privateKeyFile,
      bastion: bastionOf(ssh),
      masters: masters.map(machineOutput),
      agents: agents.map((agent, index) => ({
        ...machineOutput(agent),
        name_in_group: props.nameInGroup?.(index),
      })),
      node_addresses: props.addresses?.(),
      environment: guestOn(cluster),
      outdated,
      format,
      reboot_hours: props.rebootHours,
      urls: this.urls,
      internal_urls: this.internalUrls,
      shared: props.shared && sharedOutput(props.shared, TerraformStack.of(this)),
      ...props.borrowed,
    });
    this.name = clusterOutputName(clusterName, deployedHashOf(cluster));
    addInternalOutput(this, this.name, "Addresses of the cluster, for the command cdktf-mesos", this.value);
    new RawBlock(this, "Unlisted", () => withoutCrossStackOutputs(TerraformStack.of(this)));
  }

  /**
   * Expression for the deployed URL of the cluster in another stack. A token would add an output here, so a route there could not be
   * deployed before this stack.
   */
  public urlIn(stack: TerraformStack): string {
    const state = stack.registerIncomingCrossStackReference(TerraformStack.of(this));
    const output = `data.terraform_remote_state.${state.friendlyUniqueId}.outputs.${this.name}`;
    return `\${try(nonsensitive(sensitive(${output}.shared.entrance.url)), "")}`;
  }

  /** Adds the URL of a load balancer, unless that is in another stack: the two stacks would then depend on each other. */
  public addUrl(balancer: Construct, url: string, isInternal = false): void {
    if (TerraformStack.of(balancer) !== TerraformStack.of(this)) return;
    this.urls.push(url);
    if (isInternal) (this.internalUrls ??= []).push(url);
  }
}

/** cdktf would end a deploy with a line like `cross-stack-output-… = <sensitive>` for each address that another stack reads. */
function withoutCrossStackOutputs(stack: TerraformStack): object {
  const ids = stack.node.children
    .map(({ node }) => node.id)
    .filter((id) => id.startsWith("cross-stack-output-"));
  return ids.length === 0 ? {} : outputListing(stack, Object.fromEntries(ids.map((id) => [id, {}])));
}

function bastionOf(ssh: ResolvedSshAccess): Bastion | undefined {
  const { bastionHost: host, bastionPort: port, bastionUser: user, bastionPrivateKeyFile: key_file } = ssh;
  return host === undefined ? undefined : { host, port, user, key_file };
}
