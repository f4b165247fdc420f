import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { backendOf, localPaths } from "../../stacks/backend";
import { BACKEND_RECORD, dataEnvironment, dataFolder, recordedBackend } from "../../stacks/data-folder";
import { outputsInLocalState } from "../../stacks/local-state";
import { hasStack, readStack, stackFolder } from "../../stacks/stack-files";
import type { Template } from "../../stacks/template";
import { progress } from "../../terminal/print";
import { SIMULATED_VARIABLE } from "../../terraform/aws-environment";
import { provideTerraform, terraformToStart } from "../../terraform/provide-terraform";
import { jsonIn } from "../../terraform/run-terraform";
import { hasCluster, type StackOutputs } from "./cluster-outputs";
import { missingOutputs } from "./missing-outputs";

const OUTPUT = ["output", "-no-color", "-json"];

/** How often an empty local state is read again. */
const REREADS = 2;

/** Subfolder of a stack's folder, with a configuration that has only the stack's backend. */
const READER = ".state-reader";

/**
 * Reads the outputs of a deployed stack, also if Terraform has never run in its folder.
 *
 * @throws Error with the fix, if the stack is not deployed or has no cluster
 */
export function readOutputs(project: string, stack: string): StackOutputs {
  const folder = stackFolder(project, stack);
  // a private copy is installed only for a stack that was synthesized
  if (hasStack(folder)) provideTerraform();
  const local = readWithoutTerraform(folder);
  if (hasCluster(local)) return local;
  let first = terraform(folder, OUTPUT);
  // A running deploy empties a local state for a moment, each time that it saves it.
  for (let left = REREADS; left > 0 && isEmptyLocalState(folder, first); left--)
    first = terraform(folder, OUTPUT);
  const { status, stdout, stderr, error } = (first.status !== 0 && readWithoutProviders(folder)) || first;
  const outputs = status === 0 ? jsonIn<StackOutputs>(stdout.split("\n")) : {};
  if (hasCluster(outputs)) return outputs;

  throw missingOutputs(project, stack, { status, printed: error?.message ?? stderr });
}

/** The outputs in the state file that the stack declares; none if Terraform might read another state. */
function readWithoutTerraform(folder: string): StackOutputs {
  try {
    const recorded = recordedBackend(dataFolder(folder));
    // A simulation replaces the backend when Terraform runs.
    const isDeclared =
      recorded === undefined
        ? !process.env[SIMULATED_VARIABLE]
        : recorded.type === "local" &&
          localPaths(folder, recorded).path === localPaths(folder, backendOf(readStack(folder))).path;
    return ((isDeclared && outputsInLocalState(folder)) || {}) as StackOutputs;
  } catch {
    // Terraform explains missing and damaged files.
    return {};
  }
}

function isEmptyLocalState(folder: string, { status, stdout }: SpawnSyncReturns<string>): boolean {
  return (
    status === 0 &&
    stdout.trim() === "{}" &&
    hasStack(folder) &&
    placeOfState(folder)?.backend?.local !== undefined
  );
}

/**
 * Reads the outputs through a configuration that has only the backend. `terraform init` for the whole stack would download the AWS
 * provider, which is several hundred megabytes.
 *
 * @returns undefined if there is no state to read, or if Terraform was initialized in the folder and so knows better where the state is
 */
function readWithoutProviders(folder: string): SpawnSyncReturns<string> | undefined {
  const record = path.join(dataFolder(folder), BACKEND_RECORD);
  const place = hasStack(folder) && !exists(record) ? placeOfState(folder) : undefined;
  if (place === undefined) return undefined;
  const reader = path.join(folder, READER);
  fs.mkdirSync(reader, { recursive: true });
  fs.writeFileSync(path.join(reader, "main.tf.json"), JSON.stringify({ terraform: place }));
  const run = (args: readonly string[]) => terraform(reader, args, { TF_DATA_DIR: ".terraform" });
  const read = run(OUTPUT);
  if (read.status === 0) return read;
  progress(`connecting to the state of the stack ${path.basename(folder)}`);
  const init = run(["init", "-no-color", "-input=false", "-reconfigure"]);
  return init.status === 0 ? run(OUTPUT) : init;
}

/** The settings that say where the state of a stack is, for use in another folder; undefined for a file that is not there. */
function placeOfState(folder: string): Template["terraform"] {
  const { backend, cloud } = readStack(folder).terraform ?? {};
  if (backend?.local === undefined) return (backend ?? cloud) && { backend, cloud };
  const local = { type: "local", config: backend.local };
  const paths = localPaths(folder, local);
  return Object.values(paths).some(exists) ? { backend: { local: paths } } : undefined;
}

function terraform(
  folder: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = dataEnvironment(folder),
): SpawnSyncReturns<string> {
  return spawnSync(terraformToStart(), [`-chdir=${folder}`, ...args], {
    encoding: "utf8",
    env: { ...process.env, ...env },
    maxBuffer: 64 * 1024 * 1024,
  });
}
