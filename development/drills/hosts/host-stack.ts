import { NullProvider } from "@cdktf/provider-null/lib/provider";
import type { TerraformStack } from "cdktf";
import { DefaultsVersion, HostCluster, type HostClusterProps } from "../../../lib";
import { readContext } from "../../../lib/app";
import { shellExports } from "../../../lib/app/shell-outputs";
import { addOutput } from "../../../lib/app/stack-outputs";
import { Variables } from "../../../lib/app/variables/variables";

/** Makes plain machines of the lab a cluster, with the outputs that `sock-shop` reads. */
export function addHostCluster(
  stack: TerraformStack,
  props: Pick<HostClusterProps, "clusterName" | "masters" | "agents" | "router">,
): HostCluster {
  const { settings, artifacts } = readContext(
    process.env,
    stack.node.getAllContext() as Record<string, unknown>,
  );
  const variables = new Variables(stack, settings, false);
  new NullProvider(stack, "Null");
  const cluster = new HostCluster(stack, "Cluster", {
    ...artifacts,
    ...props,
    ssh: { user: "admin", privateKeyFile: variables.privateKeyFile, port: variables.sshPort },
    defaultsVersion: DefaultsVersion.V3,
  });
  const [masters, agents] = [cluster.masters, cluster.agents].map((hosts) =>
    hosts.map(({ host, instanceId }) => ({ host, instance_id: instanceId })),
  );
  addOutput(stack, "cluster", "For sock-shop", { ssh_user: cluster.sshUser, masters, agents });
  addOutput(
    stack,
    "agent_addresses",
    "For sock-shop",
    props.agents.map(({ host }) => host),
  );
  addOutput(stack, "exports", "For sock-shop", shellExports(cluster, variables));
  return cluster;
}
