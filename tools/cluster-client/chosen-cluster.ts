import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { program } from "commander";
import { isProject } from "../stacks/cdktf-json";
import { stackNames } from "../stacks/stack-files";
import { synthesize } from "../stacks/synthesize";
import { progress } from "../terminal/print";
import { requireSimulatedShell } from "../terraform/aws-environment";
import { provideTerraform } from "../terraform/provide-terraform";
import { type DeployedCluster, type DeployedProject, findCluster } from "./deployed-cluster";
import { jobNames } from "./jobs";
import { defaultStack } from "./outputs/default-stack";
import { UnknownService } from "./service-names";
import { withKeyAgents } from "./ssh/key-agent";

/** The options that choose a cluster, and the key for it. */
interface Choice {
  readonly stack?: string;
  readonly cluster?: string;
  readonly key?: string;
}

/** The cluster that the command line chooses, in the project of the current folder. */
export async function cluster(): Promise<DeployedCluster> {
  const project = process.cwd();
  const { cluster: name, key } = program.opts<Choice>();
  if (key !== undefined && !existsSync(key))
    throw new Error(
      `--key must be the file of a private key, got ${JSON.stringify(key)}, which does not exist`,
    );
  const found = findCluster(project, stackOf(project), name);
  const privateKeyFile = key === undefined ? found.privateKeyFile : resolve(key);
  return withKeyAgents({ ...found, privateKeyFile });
}

/** The project of the current folder, with that cluster. */
export function deployedProject(): DeployedProject {
  const folder = process.cwd();
  return { folder, stack: stackOf(folder), cluster };
}

/** Name of the stack with that cluster. A fresh clone is synthesized first. */
export function stackOf(project: string): string {
  requireSimulatedShell(project);
  if (stackNames(project).length === 0 && isProject(project)) {
    progress("synthesizing, because this folder has no synthesized stacks yet");
    provideTerraform();
    synthesize(project);
  }
  const { stack, cluster: name } = program.opts<Choice>();
  return stack ?? defaultStack(project, name);
}

/** The message of a command's error. If a service is unknown, it also asks the cluster for its jobs, and names them. */
export async function messageOf(error: unknown): Promise<string> {
  if (!(error instanceof UnknownService)) return error instanceof Error ? error.message : String(error);
  const { service, message } = error;
  const jobs = await cluster()
    .then(jobNames)
    .catch((): string[] => []);
  if (jobs.some((job) => `-${job}`.endsWith(`-${service}`)))
    return `${service} is a job, not a service; the commands for jobs are run, logs and status`;
  return jobs.length === 0 ? message : `${message}; jobs: ${jobs.join(", ")}`;
}
