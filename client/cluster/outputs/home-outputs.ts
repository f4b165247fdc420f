import { resolve } from "node:path";
import { FORMAT } from "../../../lib/contracts/format";
import { VOLUMES_OUTPUT } from "../../../lib/contracts/terraform-names";
import { DEFAULT_WORKSPACE } from "../../stacks/backend";
import { selectedWorkspace } from "../../stacks/data-folder";
import { stackFolder } from "../../stacks/stack-files";
import { progress } from "../../terminal/print";
import type { ClusterHome, ClusterOutput, StackOutputs } from "./cluster-outputs";
import { keyFileOf } from "./key-file";
import { readOutputs } from "./read-outputs";

/**
 * Gives a cluster of `MesosCluster.fromProject` the machines and volumes that it has now. The stack's own outputs are those of its last
 * deploy, and are used if the other project cannot be read.
 */
export function withHomeOutputs(
  project: string,
  cluster: ClusterOutput,
  outputs: StackOutputs,
): [ClusterOutput, StackOutputs] {
  const { home } = cluster;
  if (home === undefined) return [cluster, outputs];
  try {
    const [now, all] = readHome(resolve(project, home.project), home);
    const { masters, agents, node_addresses, urls, internal_urls } = now;
    const machines = { masters, agents, node_addresses, urls, internal_urls };
    const format = now.format === FORMAT ? cluster.format : now.format;
    const key = `${VOLUMES_OUTPUT}${now.name}`;
    const volumes = { ...(all[key]?.value as object), ...(outputs[key]?.value as object) };
    return [
      // machines are renewed in the other project, which reports the outdated ones
      { ...(home.own_ssh ? cluster : now), ...machines, home, path: cluster.path, outdated: [], format },
      { ...outputs, [key]: { value: volumes } },
    ];
  } catch (error) {
    progress(
      `using the cluster's addresses from this project's last deploy, because ${(error as Error).message}`,
    );
    return [cluster, outputs];
  }
}

function readHome(project: string, { stack, workspace, output }: ClusterHome): [ClusterOutput, StackOutputs] {
  const folder = stackFolder(project, stack);
  if ((selectedWorkspace(folder) ?? DEFAULT_WORKSPACE) !== workspace)
    throw new Error(`the workspace ${workspace} is not selected in ${folder}`);
  const outputs = readOutputs(project, stack);
  const cluster = outputs[output]?.value as ClusterOutput | undefined;
  if (cluster === undefined) throw new Error(`the stack ${stack} in ${project} no longer has that cluster`);
  return [{ ...cluster, key_file: keyFileOf(cluster, folder) }, outputs];
}
