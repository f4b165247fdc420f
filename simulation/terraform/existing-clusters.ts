import { resourcesOf, type Template } from "../../client/stacks/template";
import { connectionsIn } from "./connections";
import type { Evaluate } from "./expressions";

/** A Mesos cluster on which a stack launches tasks. */
export interface ExistingCluster {
  /** Hosts that launch them, as the stack names them. */
  readonly hosts: readonly string[];
  /** Hosts in the URL of its masters. */
  readonly masters: readonly string[];
}

/** Finds the clusters on which a stack launches tasks, if their hosts are known before a deployment. */
export async function existingClusters(
  stack: Template,
  evaluate: Evaluate,
): Promise<readonly ExistingCluster[]> {
  const urls = new Map(
    resourcesOf(stack, "null_resource").flatMap(({ address, args }) => {
      const { master_url, launchers } = (args.triggers ?? {}) as Readonly<Record<string, unknown>>;
      return master_url === undefined || launchers === undefined ? [] : [[address, master_url] as const];
    }),
  );
  const connections = connectionsIn(stack).filter(({ resource }) => urls.has(resource));
  const hosts = await evaluate(connections.map(({ block }) => block.host));
  const masters = await evaluate(connections.map(({ resource }) => urls.get(resource)));
  const clusters = new Map<string, Set<string>>();
  hosts.forEach((host, index) => {
    const url = masters[index];
    if (host && url) clusters.set(url, (clusters.get(url) ?? new Set()).add(host));
  });
  return [...clusters].map(([url, names]) => ({ hosts: [...names], masters: hostsIn(url) }));
}

/** Hosts in `zk://user:password@host:port,…/path`, or in the address of a single master. */
function hostsIn(url: string): string[] {
  const [list = ""] = url.replace(/^(?:zk:\/\/)?(?:[^/]*@)?/, "").split("/");
  return list.split(",").map((place) => place.replace(/:\d+$/, ""));
}
