import { program } from "commander";
import { startKeyAgent } from "../sock-shop/connection/key-agent";
import { type DeployedCluster, findCluster } from "../sock-shop/deployed-cluster";
import type { DeployedProject } from "../sock-shop/deployed-project";
import { defaultStack } from "../sock-shop/stack-name";

/** The cluster that the command line chooses, in the project of the current folder. */
export async function cluster(): Promise<DeployedCluster> {
  const project = process.cwd();
  const found = findCluster(project, stackOf(project));
  return { ...found, keyAgent: await startKeyAgent(found.privateKeyFile) };
}

/** The project of the current folder, with that cluster. */
export function deployedProject(): DeployedProject {
  const folder = process.cwd();
  return { folder, stack: stackOf(folder), cluster };
}

/** Name of the stack with that cluster. */
export function stackOf(project: string): string {
  return program.opts<{ stack?: string }>().stack ?? defaultStack(project);
}
