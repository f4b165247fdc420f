/**
 * The folder in which `terraform init` keeps its data, and records the backend of a stack.
 *
 * `TF_DATA_DIR` may name one folder for all stacks. Terraform would then take the backend of one stack for the former backend of
 * the next, and offer to copy its state. So the first stack gets that folder, and each of the others a folder inside it.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { exists, namesIn } from "../../lib/contracts/existence";
import { sha256 } from "../../lib/contracts/hash";
import { textOrEmpty } from "../../lib/contracts/text-file";
import { type Backend, backendOf } from "./backend";
import { hasStack, readStacksAround } from "./stack-files";
import type { Block } from "./template";

/** File in a data folder with the backend for which `init` has run. */
export const BACKEND_RECORD = "terraform.tfstate";

/** Our subfolder of a shared data folder. It has the data of the other stacks, and the file `owner` with the first one's folder. */
const OURS = "cdktf-mesos";

/** Folder in which `terraform init` keeps its data for the stack in a folder. */
export function dataFolder(folder: string): string {
  const stack = path.resolve(folder);
  const named = namedFolder(stack, process.env);
  if (named.startsWith(`${stack}${path.sep}`) || !hasStack(stack)) return named;
  const real = fs.realpathSync(stack);
  const id = sha256(real).slice(0, 8);
  const own = path.join(named, OURS, `${path.basename(stack)}-${id}`);
  return !exists(own) && owns(real, named) ? named : own;
}

/** Environment variables with which Terraform uses that folder; none if it does so anyway. */
export function dataEnvironment(folder: string): Record<string, string> {
  const data = dataFolder(folder);
  if (data === namedFolder(folder, process.env)) return {};
  const workspace = selectedWorkspace(folder);
  return { TF_DATA_DIR: data, ...(workspace !== undefined && { TF_WORKSPACE: workspace }) };
}

/** The workspace that `TF_WORKSPACE` or `terraform workspace select` has chosen for a stack, if any. */
export function selectedWorkspace(folder: string, env = process.env): string | undefined {
  return (
    env.TF_WORKSPACE || textOrEmpty(path.join(namedFolder(folder, env), "environment")).trim() || undefined
  );
}

/** Whether `terraform init` has run for a stack. */
export function isInitialized(folder: string): boolean {
  return namesIn(dataFolder(folder)).some((name) => name !== OURS);
}

/** The backend for which `init` has run with a data folder, without the options that are not set. */
export function recordedBackend(data: string): Backend | undefined {
  const text = textOrEmpty(path.join(data, BACKEND_RECORD)).trim() || "{}";
  const { backend } = JSON.parse(text, (_, value: unknown) => value ?? undefined) as { backend?: Backend };
  return backend && { type: backend.type, config: backend.config };
}

function namedFolder(folder: string, env: NodeJS.ProcessEnv): string {
  return path.resolve(folder, env.TF_DATA_DIR || ".terraform");
}

/** Whether a shared data folder belongs to a stack. If it has no owner yet, this makes the stack its owner if it can be. */
function owns(stack: string, shared: string): boolean {
  const file = path.join(shared, OURS, "owner");
  if (!exists(file) && mayOwn(stack, recordedBackend(shared))) {
    fs.mkdirSync(path.dirname(file), { recursive: true });
    // appended, so that the first of two commands wins
    fs.appendFileSync(file, `${stack}\n`);
  }
  return textOrEmpty(file).split("\n")[0] === stack;
}

/** cdktf or Terraform may have used the folder already, for this stack or another. */
function mayOwn(stack: string, recorded: Backend | undefined): boolean {
  if (recorded === undefined) return true;
  const stacks = readStacksAround(stack);
  const { type, config } = backendOf(stacks.get(path.basename(stack)) ?? {});
  return stacks.size === 1 || (type === recorded.type && isPartOf(config, recorded.config));
}

function isPartOf(part: Block, whole: Block): boolean {
  return Object.entries(part).every(([name, value]) => isDeepStrictEqual(value, whole[name]));
}
