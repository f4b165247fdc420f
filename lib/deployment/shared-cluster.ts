import type { TerraformStack } from "cdktf";
import type { RouteAccess } from "../access/exposure/ingress";
import type { Entrance } from "../access/routes/routers";
import { known } from "../private/value-checks";
import type { MesosHost } from "../ssh/mesos-host";
import type { SshAccess } from "../ssh/ssh-access";
import type { AgentPool } from "../task/placement/agent-pool";
import type { Protection } from "../task/properties/protection-options";
import type { CloudAgent, VolumeAgents } from "../task/volumes/volume-agent";

/** Everything that another stack needs to run tasks on a cluster. */
export interface SharedCluster {
  readonly clusterName: string;
  readonly hosts: MesosHost[];
  readonly ssh: SshAccess;
  /** Address by which `mesos-execute --master` finds the leading master. */
  readonly masterUrl: string;
  readonly options: {
    readonly protection?: Protection;
    readonly fixedAddresses?: boolean;
    readonly directory?: string;
  };
  /** Set for a Mesos that this library has not set up. */
  readonly isPlainMesos?: boolean;
  /** Set if the program only implies that. Each stack then checks its own state, because each has its own tasks. */
  readonly isPlainByDefault?: boolean;
  /** Prefix for the URL from which a machine may download Node. */
  readonly mirror?: string;
  readonly agents: AgentPool;
  /** Unknown with `MesosCluster.fromAttributes`. */
  readonly volumeAgents?: VolumeAgents;
  readonly masterType?: string;
  readonly masterRoleArn?: string;
  /** Id of the agents' security group. */
  readonly agentGroupId?: string;
  /** Gives the ARNs of the IAM roles of all agents, or of those of a group, if they have any. */
  readonly agentRoleArns?: (agentGroup?: string) => readonly string[];
  /** Gives the way to the routes, with values for that stack, if it is known. */
  readonly entrance?: (stack: TerraformStack) => Entrance;
  /** Gives the settings that decide who reaches the routes, without Terraform values, if they are known. */
  readonly routeAccess?: () => RouteAccess | undefined;
}

/** The part of a cluster's output that only `MesosCluster.fromProject` reads. */
export interface SharedOutput extends Pick<SharedCluster, "options" | "agents" | "mirror"> {
  readonly master_url: string;
  readonly master_type?: string;
  readonly master_role?: string;
  readonly agent_group?: string;
  /** ARNs by the name of a group, or `ALL_AGENTS`. */
  readonly agent_roles: Readonly<Record<string, readonly string[]>>;
  readonly connect_timeout_sec?: number;
  /** In the order of the output's `agents`. */
  readonly volume_agents?: readonly SharedAgent[];
  readonly entrance?: Entrance;
  readonly route_access?: RouteAccess;
}

/** A `VolumeAgent` in that output. Only a `CloudAgent` has a zone. */
export type SharedAgent = Pick<CloudAgent, "name" | "master" | "group"> &
  Partial<Pick<CloudAgent, "machine" | "zone" | "keyArn">>;

/** A key that is the name of no group. */
export const ALL_AGENTS = "all_agents";

/** Describes a cluster for other projects. */
export function sharedOutput(cluster: SharedCluster, home: TerraformStack): SharedOutput {
  const { agents, mirror, agentRoleArns = () => [] } = cluster;
  const { protection, fixedAddresses, directory } = cluster.options;
  const groups = [undefined, ...(agents.groups ?? []).map(({ group }) => group)];
  return {
    options: { protection, fixedAddresses, directory },
    agents: { ...agents, members: undefined },
    // a URL may contain a password
    mirror: mirror?.includes("@") ? undefined : known(mirror),
    master_url: cluster.masterUrl,
    master_type: known(cluster.masterType),
    master_role: cluster.masterRoleArn,
    agent_group: cluster.agentGroupId,
    agent_roles: Object.fromEntries(groups.map((group) => [group ?? ALL_AGENTS, agentRoleArns(group)])),
    connect_timeout_sec: known(cluster.ssh.connectTimeoutSec),
    volume_agents: cluster.volumeAgents?.all.map(
      ({ name, master, group, machine, zone, keyArn }: SharedAgent) => ({
        name,
        master,
        group,
        machine,
        zone,
        keyArn,
      }),
    ),
    entrance: cluster.entrance?.(home),
    route_access: cluster.routeAccess?.(),
  };
}
