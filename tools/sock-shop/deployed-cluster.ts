import { stackFolder } from "../stacks/stack-files";
import { SHOP_URL_VARIABLE } from "../terminal/shop-url";
import { chooseCluster } from "./cluster-outputs";
import type { Bastion } from "./connection/bastion";
import { keyFileOf } from "./key-file";
import { missingOutputs } from "./missing-outputs";
import { readOutputs } from "./stack-outputs";
import { type DeployedVolume, volumesIn } from "./volumes/deployed-volumes";

/** A deployed cluster: addresses of its machines, and how to log in to them. */
export interface DeployedCluster {
  /** Absent if the program describes the cluster in outputs of its own. */
  readonly name?: string;
  readonly user: string;
  readonly masters: readonly string[];
  readonly agents: readonly string[];
  /** URLs of the shop or the routers: those of the load balancers, or else of the agents. */
  readonly shopUrls: readonly string[];
  /** Whether the stack names these URLs, so that something answers there even without routes. */
  readonly hasFront?: boolean;
  readonly privateKeyFile: string;
  /** Socket of an ssh-agent that holds the private key; without one, ssh reads the file. */
  readonly keyAgent?: string;
  readonly sshPort: string;
  /** Instance ids by host: a replaced machine may keep its address, but has another host key. */
  readonly instanceIds: ReadonlyMap<string, string>;
  /** Names of the machines that differed from their declaration at the last deploy. */
  readonly outdated: readonly string[];
  /** Hours in which machines reboot for updates by themselves; absent if they do not. */
  readonly rebootHours?: string;
  /** Host through which ssh connects; without one, it connects directly. */
  readonly bastion?: Bastion;
  /** Absent if it has none. */
  readonly volumes?: readonly DeployedVolume[];
}

/**
 * Finds the cluster of a project in the outputs of a stack.
 *
 * @param wanted name of the cluster or path of its construct, if the stack has several
 * @throws Error with the fix, if the stack is not deployed, or has no such cluster
 */
export function findCluster(project: string, stack: string, wanted?: string): DeployedCluster {
  const outputs = readOutputs(project, stack);
  const cluster = chooseCluster(outputs, wanted);
  if (cluster === undefined) throw missingOutputs(project, stack, { status: 0, printed: "" });
  const { name, masters, agents, outdated, bastion, urls } = cluster;
  const hosts = agents.map(({ host }) => host);
  const volumes = volumesIn(outputs, hosts).filter((volume) => name === undefined || volume.cluster === name);
  return {
    name,
    user: cluster.ssh_user,
    masters: masters.map(({ host }) => host),
    agents: hosts,
    shopUrls: shopUrls(urls.length > 0 ? urls : hosts.map((agent) => `http://${agent}`)),
    hasFront: urls.length > 0,
    privateKeyFile: keyFileOf(cluster, stackFolder(project, stack)),
    sshPort: String(cluster.ssh_port),
    instanceIds: new Map(
      [...masters, ...agents].map(({ host, instance_id: id }) => [host, (id ?? host).replaceAll("/", "_")]),
    ),
    outdated,
    rebootHours: cluster.reboot_hours,
    bastion,
    ...(volumes.length > 0 && { volumes }),
  };
}

/** URLs of the shop: `SOCK_SHOP_URL` if it is set, or else those of the deployed stack. */
function shopUrls(deployed: readonly string[]): readonly string[] {
  const { [SHOP_URL_VARIABLE]: url } = process.env;
  return url ? [url] : deployed;
}
