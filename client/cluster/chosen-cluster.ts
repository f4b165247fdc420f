import { resolve } from "node:path";
import { program } from "commander";
import { exists } from "../../lib/contracts/existence";
import { environmentOf, PRODUCTION } from "../../lib/contracts/environment-format";
import { projectEnvironments } from "../stacks/stack-files";
import { synthesizeOnce, type SynthOptions } from "../stacks/current-stacks";
import { requireSimulatedShell } from "../terraform/aws-environment";
import type { VariableOptions } from "../terraform/variables";
import { withEnvironment } from "./command-advice";
import type { DeployedCluster, DeployedProject } from "./deployed-cluster";
import { jobNames } from "./jobs";
import { type ClusterChoice, locateCluster, locateStack, withCurrentStacks } from "./locate-cluster";
import { oldFormats } from "./old-formats";
import { UnknownService } from "./service-names";
import { withKeyAgents } from "./ssh/key-agent";
import { StateCopies } from "./state-copy";
import { openCopies, provideState } from "./state-copy/current-states";

/** The options that choose a cluster, and the key for it. */
interface Choice extends ClusterChoice {
  readonly key?: string;
}

/** Ends once this command has the state. */
let provided: Promise<void> | undefined;

/** The cluster that the command line chooses, in the project of the current folder. */
export async function cluster(): Promise<DeployedCluster> {
  const project = process.cwd();
  const { key, ...choice } = program.opts<Choice>();
  if (key !== undefined && ![key, `${key}.pub`].some(exists))
    throw new Error(
      `--key must be the file of a private key, got ${JSON.stringify(key)}, which does not exist`,
    );
  requireSimulatedShell(project);
  await (provided ??= provideStateOf(project));
  const found = locateCluster(project, choice);
  if (found.migration) oldFormats().refuseBeforeMigration(found, program.args[0]);
  const privateKeyFile = key === undefined ? found.privateKeyFile : resolve(key);
  return withKeyAgents({ ...found, privateKeyFile });
}

async function provideStateOf(project: string): Promise<void> {
  const choice = program.opts<Choice>();
  await provideState(
    withCurrentStacks(project, () => locateStack(project, choice)),
    choice,
  );
}

/** The project of the current folder, with that cluster. */
export function deployedProject(): DeployedProject {
  const folder = process.cwd();
  return { folder, stack: stackOf(folder), cluster };
}

/** The same after a synth, for a command that acts on what the program declares. If the masters store states, its `cluster` takes the lock until the exit. */
export function synthesizedProject(
  options: SynthOptions & VariableOptions & { readonly dryRun?: boolean },
): DeployedProject {
  requireSimulatedShell(process.cwd());
  synthesizeOnce(process.cwd(), options);
  const project = deployedProject();
  const copies = new StateCopies(project.folder, [project.stack], { ...options, ...program.opts<Choice>() });
  let opened: Promise<void> | undefined;
  const current = () => {
    provided = opened ??= openCopies(copies, options.dryRun ? "plan" : "change", options);
    return cluster();
  };
  return { ...project, cluster: current };
}

/** The same project for a command that changes machines or disks. Its `cluster` refuses one that another project creates. */
export function owningMachines(project: DeployedProject): DeployedProject {
  return { ...project, cluster: () => project.cluster().then(requireOwnMachines) };
}

/**
 * @returns the cluster with the services of all environments, which a change of machines concerns
 * @throws Error if another project or environment creates the cluster
 */
export function requireOwnMachines({ scope, ...found }: DeployedCluster): DeployedCluster {
  if (scope !== undefined && scope.chosen !== PRODUCTION)
    throw new Error(
      `the environment ${scope.chosen} shares its machines with others; run this command for production`,
    );
  if (found.otherProject === undefined) return found;
  throw new Error(
    `the cluster's machines belong to the project in ${resolve(found.otherProject)}; run this command there`,
  );
}

/** Name of the stack with that cluster. A fresh clone is synthesized first. */
export function stackOf(project: string): string {
  requireSimulatedShell(project);
  return locateStack(project, program.opts<Choice>());
}

/** The message of a command's error. If a service is unknown, it also queries the cluster's jobs, and names them. */
export async function messageOf(error: unknown): Promise<string> {
  if (!(error instanceof UnknownService))
    return withEnvironment(error instanceof Error ? error.message : String(error));
  const { service, message } = error;
  const { names = [], chosen } = projectEnvironments(process.cwd()) ?? {};
  const owner = environmentOf(names, service);
  if (owner !== PRODUCTION && owner !== chosen)
    return `${message}; for the environment ${owner}, add --stack ${owner}`;
  const jobs = await cluster()
    .then(jobNames)
    .catch((): string[] => []);
  if (jobs.some((job) => `-${job}`.endsWith(`-${service}`)))
    return `${service} is a job, not a service; the commands for jobs are run, logs and status`;
  return jobs.length === 0 ? message : `${message}; jobs: ${jobs.join(", ")}`;
}
