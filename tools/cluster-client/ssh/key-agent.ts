import { spawn, spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import * as os from "node:os";
import type { DeployedCluster } from "../deployed-cluster";
import { otherKeyFiles } from "./login";
import { readPrivateKey } from "./private-key";

/** Starts an ssh-agent for each key of a cluster. */
export async function withKeyAgents(cluster: DeployedCluster): Promise<DeployedCluster> {
  const otherKeyAgents = new Map<string, string | undefined>();
  for (const file of otherKeyFiles(cluster)) otherKeyAgents.set(file, await startKeyAgent(file));
  return { ...cluster, keyAgent: await startKeyAgent(cluster.privateKeyFile), otherKeyAgents };
}

/**
 * Starts an ssh-agent that holds only the key in a file, and ends with this process. This way ssh accepts the key in every form
 * that a deploy accepts, without a copy on disk.
 *
 * @returns the agent's socket, or undefined if the key cannot be loaded without a passphrase; then ssh must read the file itself
 */
async function startKeyAgent(file: string): Promise<string | undefined> {
  const key = keyIn(file.replace(/^~(?=\/)/, os.homedir()));
  if (key === undefined) return undefined;
  // The pipe closes when this process ends, even if it is killed. By itself, the agent would take up to 10 seconds to notice.
  const script = 'echo "$SSH_AUTH_SOCK"; read -r _; kill "$SSH_AGENT_PID"';
  const agent = spawn("ssh-agent", ["sh", "-c", script], {
    detached: true,
    stdio: ["pipe", "pipe", "ignore"],
  });
  const socket = await new Promise<string>((resolve) => {
    agent.once("error", () => resolve(""));
    agent.stdout
      .once("data", (data: Buffer) => resolve(data.toString().trim()))
      .once("end", () => resolve(""));
  });
  if (socket === "") return undefined;
  agent.stdout.destroy();
  agent.unref();
  (agent.stdin as unknown as { unref(): void }).unref();
  const { status } = spawnSync("ssh-add", ["-q", "-"], {
    input: key,
    env: { ...process.env, SSH_AUTH_SOCK: socket, SSH_ASKPASS_REQUIRE: "never" },
    stdio: ["pipe", "ignore", "ignore"],
  });
  return status === 0 ? socket : undefined;
}

function keyIn(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? readPrivateKey(readFileSync(path)) : undefined;
  } catch {
    return undefined;
  }
}
