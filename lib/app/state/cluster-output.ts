import { Fn, propertyAccess, type TerraformRemoteState, Token } from "cdktf";
import type { HostCluster } from "../../cluster/hosts/host-cluster";
import type { MesosCluster } from "../../cluster/aws/mesos-cluster";
import { machineOutput, type MesosHost } from "../../ssh/mesos-host";
import type { Settings } from "../settings/settings";

/** Name of the output of `mesos` from which `sock-shop` learns of the cluster. It contains no secret. */
export const CLUSTER_OUTPUT = "cluster";

/** Data about the cluster that the stack `sock-shop` needs. */
export interface ClusterFacts {
  readonly masters: MesosHost[];
  readonly masterUrl: string;
  readonly sshUser: string;
  readonly masterRoleArn: string;
  /** A list that only Terraform knows. It is empty on hosts of your own, and if the output lacks it. */
  readonly agentRoleArns: string[];
}

/** Value of the output of `mesos`. The command `sock-shop` reads it too, to find the agents. */
export function clusterOutput(
  cluster: HostCluster | MesosCluster,
  { agentCount, agentType, mastersRunTasks }: Pick<Settings, "agentCount" | "agentType" | "mastersRunTasks">,
): Record<string, unknown> {
  return {
    name: cluster.clusterName,
    master_url: cluster.masterUrl,
    ssh_user: cluster.sshUser,
    master_role_arn: "masterRoleArn" in cluster ? cluster.masterRoleArn : "",
    agent_role_arns: "agentRoleArns" in cluster ? cluster.agentRoleArns : undefined,
    masters: cluster.masters.map(machineOutput),
    agents: cluster.agents.map(machineOutput),
    ...(mastersRunTasks && { masters_run_tasks: true }),
    agent_count: agentCount,
    agent_type: agentType,
    outdated: "outdatedMachines" in cluster ? cluster.outdatedMachines : [],
  };
}

/**
 * Default for the output, used when `mesos` has been destroyed and has none. With it, `sock-shop` can still be planned, and
 * destroyed from its own state.
 */
export function absentClusterOutput(masterCount: number): Record<string, unknown> {
  return {
    name: "",
    master_url: "",
    ssh_user: "",
    master_role_arn: "",
    masters: Array.from({ length: masterCount }, () => ({ host: "", instance_id: "" })),
  };
}

/** Reads the output of `mesos` from its state. */
export function readClusterOutput(state: TerraformRemoteState, masterCount: number): ClusterFacts {
  const at = (...path: (string | number)[]) =>
    Token.asString(propertyAccess(state.get(CLUSTER_OUTPUT), path));
  return {
    masters: Array.from({ length: masterCount }, (_, index) => ({
      host: at("masters", index, "host"),
      instanceId: at("masters", index, "instance_id"),
    })),
    masterUrl: at("master_url"),
    sshUser: at("ssh_user"),
    masterRoleArn: at("master_role_arn"),
    agentRoleArns: Token.asList(Fn.try([at("agent_role_arns"), []])),
  };
}
