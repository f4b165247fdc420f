import { spawnSync } from "node:child_process";
import { SHOP_URL_VARIABLE } from "../terminal/shop-url";
import type { Bastion } from "./connection/bastion";
import { readOutputs } from "./stack-outputs";
import { type DeployedVolume, volumesIn } from "./volumes/deployed-volumes";

/** A deployed cluster: addresses of its machines, and how to log in to them. */
export interface DeployedCluster {
  readonly user: string;
  readonly masters: readonly string[];
  readonly agents: readonly string[];
  /** URLs of the shop. */
  readonly shopUrls: readonly string[];
  readonly privateKeyFile: string;
  /** Socket of an ssh-agent that holds the private key; without one, ssh reads the file. */
  readonly keyAgent?: string;
  readonly sshPort: string;
  /** Instance ids by host: a replaced machine may keep its address, but has another host key. */
  readonly instanceIds: ReadonlyMap<string, string>;
  /** Names of the machines that differed from their declaration at the last deploy. */
  readonly outdated: readonly string[];
  /** Host through which ssh connects; without one, it connects directly. */
  readonly bastion?: Bastion;
  /** Absent if it has none. */
  readonly volumes?: readonly DeployedVolume[];
}

/**
 * Finds the cluster of a project in the outputs of a stack.
 *
 * @throws Error with the fix, if the stack is not deployed or lacks an output
 */
export function findCluster(project: string, stack: string): DeployedCluster {
  const outputs = readOutputs(project, stack);
  const { cluster, agent_addresses: agents, exports, shop_urls: urls } = outputs;
  const volumes = volumesIn(outputs, agents.value);
  const { ssh_user: user, masters, agents: withIds = [], outdated = [], bastion } = cluster.value;
  const [privateKeyFile = "", sshPort = ""] = shellVariables(exports.value, ["KEY", "SSH_PORT"]);
  return {
    user,
    masters: masters.map(({ host }) => host),
    agents: agents.value,
    shopUrls: shopUrls(urls?.value ?? agents.value.map((agent) => `http://${agent}`)),
    privateKeyFile,
    sshPort,
    instanceIds: new Map([...masters, ...withIds].map(({ host, instance_id: id }) => [host, id ?? host])),
    outdated,
    bastion,
    ...(volumes.length > 0 && { volumes }),
  };
}

/** URLs of the shop: `SOCK_SHOP_URL` if it is set, or else those of the deployed stack. */
function shopUrls(deployed: readonly string[]): readonly string[] {
  const { [SHOP_URL_VARIABLE]: url } = process.env;
  return url ? [url] : deployed;
}

/** Values of variables that lines of shell code set. A shell evaluates them, because only a shell gets their quoting right. */
function shellVariables(lines: string, names: readonly string[]): string[] {
  const script = 'eval "$1"; shift; for name; do printf "%s\\0" "${!name}"; done';
  return spawnSync("bash", ["-c", script, "read", lines, ...names], { encoding: "utf8" }).stdout.split("\0");
}
