import type { MachineFile } from "../../machine/cloud-config";
import type { MachineSize } from "../../machine/instance-type";
import { mesosResources } from "../../task/placement/agent-offers";
import { quorum } from "../common/master-addresses";
import { listOfRoles, type NodeRoles } from "../../machine/setup/machine-roles";
import { settingsFile } from "../../machine/setup/machine-user-data";
import type { PlannedHost } from "./cluster-host";
import { portsInUse } from "./host-firewall";
import { weavePeers } from "./host-peers";
import { HOST_MTU, type HostPlan } from "./host-plan";

/** Facts about a cluster of hosts that go into the settings of each. */
interface ClusterFacts extends Pick<HostPlan, "masters" | "agents" | "weave" | "taskRange"> {
  readonly clusterName: string;
  readonly agentResources?: MachineSize;
  readonly files: readonly MachineFile[];
}

/** Stands for the addresses in the settings, which may be expressions of Terraform. */
const PEERS = "@PEERS@";

/** Text of the file with the settings of a host. */
export function hostSettings(given: NodeRoles, host: PlannedHost, cluster: ClusterFacts): string {
  const { masters, weave, taskRange } = cluster;
  const roles = listOfRoles(given);
  const { content } = settingsFile(
    roles,
    {
      CLUSTER_NAME: cluster.clusterName,
      MASTERS: masters.map(({ nodeAddress }) => nodeAddress).join(" "),
      MESOS_QUORUM: String(quorum(masters.length)),
      ...weave._nodeEnv(HOST_MTU),
      WEAVE_RANGE: taskRange,
      WEAVE_SUBNET: weave.ipRange,
      WEAVE_PEERS: PEERS,
      HOST_ADDRESS: host.nodeAddress,
      HOST_PORTS: portsInUse(roles.map((role) => `${role}s` as const)),
      ...(!roles.includes("master") &&
        cluster.agents.some((one) => masters.includes(one)) && { MASTERS_RUN_TASKS: "true" }),
      ...(roles.includes("master") && { MASTER_ID: String(masters.indexOf(host) + 1) }),
      ...(roles.includes("agent") && { MESOS_RESOURCES: mesosResources(cluster.agentResources) }),
    },
    cluster.files,
  );
  return content.replace(PEERS, () => weavePeers(masters, host));
}
