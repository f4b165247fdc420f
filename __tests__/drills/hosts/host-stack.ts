import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { type App, TerraformStack } from "cdktf";
import { HostCluster, type HostClusterProps } from "../../../lib";
import { readContext } from "../../../lib/app";
import { addOutput, shellExports } from "../../../lib/app/stack-outputs";
import { Variables } from "../../../lib/app/variables/variables";

/** The addresses of plain machines, by role. */
export interface HostAddresses {
  readonly masters: readonly string[];
  readonly agents: readonly string[];
  /** A host that gets another `instanceId`, so that it is set up again. */
  readonly renewed?: string;
}

/** Makes plain machines of the lab a cluster in the stack `mesos`, with the outputs that `sock-shop` reads. */
export function addHostCluster(
  app: App,
  addresses: HostAddresses,
  props: Pick<
    HostClusterProps,
    "clusterName" | "router" | "agentResources" | "fixedAddresses" | "protection" | "rebootHours"
  >,
): HostCluster {
  const stack = new TerraformStack(app, "mesos");
  const hostOf = (host: string) => ({ host, instanceId: host === addresses.renewed ? "renewed" : undefined });
  const { settings, artifacts } = readContext(
    process.env,
    stack.node.getAllContext() as Record<string, unknown>,
  );
  const variables = new Variables(stack, settings, false);
  new NullProvider(stack, "Null");
  const cluster = new HostCluster(stack, "Cluster", {
    ...artifacts,
    ...props,
    masters: addresses.masters.map(hostOf),
    agents: addresses.agents.map(hostOf),
    ssh: { user: "admin", privateKeyFile: variables.privateKeyFile, port: variables.sshPort },
  });
  const [masters, agents] = [cluster.masters, cluster.agents].map((hosts) =>
    hosts.map(({ host, instanceId }) => ({ host, instance_id: instanceId })),
  );
  addOutput(stack, "cluster", "For sock-shop", { ssh_user: cluster.sshUser, masters, agents });
  addOutput(stack, "agent_addresses", "For sock-shop", addresses.agents);
  addOutput(stack, "exports", "For sock-shop", shellExports(cluster, variables));
  return cluster;
}
