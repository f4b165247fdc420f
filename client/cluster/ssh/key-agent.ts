import { PUBLIC_KEYS_FOLDER } from "../../../lib/contracts/file-paths";
import { ensureInAgent, notInAgentText, ownPrompt } from "../../ssh-keys/ensure-in-agent";
import { expandHome, needsAgent, readKey } from "../../ssh-keys/read-key";
import { type AgentKey, ignoresAgents } from "../../ssh-keys/user-agents";
import { writeWhole } from "../../system/write-whole";
import { warn } from "../../terminal/print";
import type { DeployedCluster, KeyAgent } from "../deployed-cluster";
import { otherKeyFiles } from "./login";

const warned = new Set<string>();

/** Finds or starts an ssh-agent for each key of a cluster. On a terminal, it may ask for passphrases. */
export async function withKeyAgents(cluster: DeployedCluster): Promise<DeployedCluster> {
  const keyAgents = new Map<string, KeyAgent | undefined>();
  for (const file of [cluster.privateKeyFile, ...otherKeyFiles(cluster)])
    keyAgents.set(file, await agentFor(file));
  return { ...cluster, keyAgents };
}

async function agentFor(file: string): Promise<KeyAgent | undefined> {
  const key = readKey(file);
  if (key === undefined || (needsAgent(key) && ignoresAgents())) return undefined;
  const agentKey = await ensureInAgent(key, ownPrompt());
  if (agentKey !== undefined)
    return { socket: agentKey.socket, identity: needsAgent(key) ? writeIdentity(file, agentKey) : undefined };
  // ssh may still log in, with the keychain of macOS or another key of its configuration
  if (needsAgent(key) && !warned.has(file)) warn(notInAgentText(key));
  warned.add(file);
  return undefined;
}

/** Writes the public key by which ssh and Terraform choose among the keys of an agent, where `agentIdentity` in the library expects it. */
export function writeIdentity(keyFile: string, { line }: AgentKey): string {
  const file = expandHome(`~/${PUBLIC_KEYS_FOLDER}/${keyFile.replaceAll("/", "+")}.pub`);
  writeWhole(file, `${line}\n`);
  return file;
}
