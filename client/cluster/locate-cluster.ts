/** Finds a deployed cluster for commands that need only its state. They run the program only if the last synth does not lead there. */
import * as fs from "node:fs";
import * as path from "node:path";
import { parsed } from "../../lib/contracts/attempt";
import { synthesizeOnce, wasEdited, whyUnusable } from "../stacks/current-stacks";
import { environmentOfShell } from "../stacks/environments";
import { hasStack, projectEnvironments, stackFolder, stackNamed } from "../stacks/stack-files";
import { progress } from "../terminal/print";
import { provideTerraform } from "../terraform/provide-terraform";
import { isProject } from "../stacks/cdktf-json";
import { clusterOf, type DeployedCluster, findCluster } from "./deployed-cluster";
import { scopeOn } from "./environment-scope";
import { chooseCluster, hasCluster, ownOutputs, type StackOutputs } from "./outputs/cluster-outputs";
import { defaultStack } from "./outputs/default-stack";
import { isEnvironment } from "../../lib/contracts/environment-format";
import { textOrEmpty } from "../../lib/contracts/text-file";

/** The options `--stack` and `--cluster`. */
export interface ClusterChoice {
  readonly stack?: string;
  readonly cluster?: string;
}

/**
 * Name of the stack with the cluster.
 *
 * @throws Error if a synth is needed and fails, and the project's folder has no state either
 */
export function locateStack(project: string, choice: ClusterChoice): string {
  const { stack = environmentOfShell(), cluster } = choice;
  repairStacks(project);
  if (stack !== undefined) return namedStack(project, stack);
  const states = [...(whyUnusable(project) === undefined ? [] : outputsInStateFiles(project))].flatMap(
    ([name, outputs]) => (ownOutputs(outputs).some(({ environment }) => environment) ? [] : name),
  );
  if (states.length <= 1) return states[0] ?? defaultStack(project, cluster);
  if (cluster === undefined && states.includes("mesos")) return "mesos";
  throw new Error(
    `the project has clusters in several stacks; choose one with --stack: ${states.join(", ")}`,
  );
}

/** A synth writes the stack of an environment only if a command names it. */
function namedStack(project: string, name: string): string {
  const { names = [] } = projectEnvironments(project) ?? {};
  if (isEnvironment(names, name) && !hasStack(stackFolder(project, name)))
    synthesizeOnce(project, {}, `this folder has no stack of the environment ${name} yet`);
  return stackNamed(project, name);
}

/** @throws Error with the fix, if the cluster is not deployed or its state cannot be read */
export function locateCluster(project: string, choice: ClusterChoice): DeployedCluster {
  const found = withCurrentStacks(project, () => readCluster(project, choice));
  const scope = found.scope ?? scopeOn(found.name, projectEnvironments(project));
  return scope === undefined ? found : { ...found, scope };
}

/** Looks something up in the stacks. If that fails and the program has changed, it tries again after a synth. */
export function withCurrentStacks<T>(project: string, find: () => T): T {
  try {
    return find();
  } catch (error) {
    // the stack may have another name or backend now, as after a git pull
    if (
      !wasEdited(project) ||
      !synthesizeOnce(project, {}, "the stacks are older than your program, and lead to no cluster")
    )
      throw error;
    return find();
  }
}

function readCluster(project: string, choice: ClusterChoice): DeployedCluster {
  const stack = locateStack(project, choice);
  const outputs = whyUnusable(project) === undefined ? undefined : outputsInStateFiles(project).get(stack);
  const found = outputs && chooseCluster(outputs, choice.cluster);
  return found
    ? clusterOf(found, stackFolder(project, stack), outputs)
    : findCluster(project, stack, choice.cluster);
}

function repairStacks(project: string): void {
  const reason = whyUnusable(project);
  if (reason === undefined || !isProject(project)) return;
  try {
    provideTerraform();
    synthesizeOnce(project, {}, reason);
  } catch (error) {
    // a program that only reports errors has still written its stacks
    if (whyUnusable(project) !== undefined && outputsInStateFiles(project).size === 0) throw error;
    progress(
      "the synth has failed, so this command reads only the state; npx cdktf-mesos diff shows the error",
    );
  }
}

/** The outputs in the state files at cdktf's default place, by stack, if they have a cluster. Reading them needs no synth. */
export function outputsInStateFiles(project: string): Map<string, StackOutputs> {
  // these files belong to the default workspace
  if ((process.env.TF_WORKSPACE || "default") !== "default") return new Map();
  return new Map(
    fs.readdirSync(project).flatMap((file) => {
      const stack = /^terraform\.(.+)\.tfstate$/.exec(file)?.[1];
      if (stack === undefined) return [];
      // Terraform leaves an empty file when it moves a state to another backend.
      const outputs =
        parsed<{ outputs?: StackOutputs }>(textOrEmpty(path.join(project, file)))?.outputs ?? {};
      return hasCluster(outputs) ? [[stack, outputs] as const] : [];
    }),
  );
}
