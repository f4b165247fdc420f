import { type IConstruct } from "constructs";
import { App, TerraformStack } from "cdktf";
import { realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, isAbsolute, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { attempt } from "../contracts/attempt";
import { canReach } from "../contracts/existence";
import { readJson } from "../contracts/text-file";
import { dataFolder, localBackendOf } from "./local-state";
import { writableStackFolder } from "./synth-output";

/** The parts that we read of the file in which `terraform init` records the backend of a folder. */
interface Recorded {
  readonly backend?: { readonly type: string; readonly config: Readonly<Record<string, unknown>> };
}

/** A backend in Terraform's JSON syntax. */
export interface Backend {
  readonly type: "local" | "s3";
  readonly config: Readonly<Record<string, unknown>>;
}

/** Options that locate a state in S3. The others only affect how Terraform connects to it. */
const S3_PLACE = ["bucket", "key", "workspace_key_prefix", "endpoints"];

/**
 * Updates Terraform's record of a stack's backend if the backend's configuration has changed, but the state is still in the
 * same place.
 *
 * `terraform init` records the configuration in the stack's folder, and later stops with "Backend configuration changed"
 * if it finds another one: after the project's folder was renamed, if the record has an absolute path, or if a
 * profile was added. The record is updated only if both configurations point to the same state. Otherwise Terraform still
 * stops, and offers to move the state.
 *
 * Deleting the record would not do. Without one, Terraform looks for older states in the folder: if it has a local one of a workspace,
 * `terraform init` offers to move that, and fails with `-input=false`. This was tried with Terraform 1.11.4, with local states and S3.
 *
 * @param folder folder in which Terraform runs for the stack
 * @param dataDirectory `TF_DATA_DIR` of Terraform, if any
 */
export function reconcileRecordedBackend(
  folder: string,
  { type, config }: Backend,
  dataDirectory = ".terraform",
): void {
  const file = resolve(folder, dataDirectory, "terraform.tfstate");
  const recorded = read(file);
  const before = recorded?.backend;
  if (before?.type !== type) return;
  const isSame =
    type === "local" ? isSameFile(folder, before.config, config) : isSameObject(before.config, config);
  if (!isSame || isDeepStrictEqual(given(before.config), given(config))) return;
  // Terraform reads what is missing as null
  writeFileSync(file, `${JSON.stringify({ ...recorded, backend: { ...before, config } }, null, 2)}\n`);
}

function read(file: string): Recorded | undefined {
  // without a record there is nothing to update, and Terraform reports a broken one
  return attempt(() => readJson<Recorded>(file));
}

/** Whether two paths are the same state file. If the old one is missing, the folder of the project was probably renamed. */
function isSameFile(folder: string, before: Backend["config"], after: Backend["config"]): boolean {
  const [recorded, current] = [String(before.path), resolve(folder, String(after.path))];
  const old = resolve(folder, recorded);
  if (!canReach(old)) return isAbsolute(recorded) && basename(old) === basename(current);
  return canReach(current) && realpathSync(old) === realpathSync(current);
}

function isSameObject(before: Backend["config"], after: Backend["config"]): boolean {
  const [old, current] = [before, after].map(given);
  return S3_PLACE.every((name) => isDeepStrictEqual(old?.[name], current?.[name]));
}

/** The options that are given: Terraform records the others as null. */
function given(options: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const entries = Object.entries(options).filter(([, value]) => value !== null && value !== undefined);
  return Object.fromEntries(
    entries.map(([name, value]) => {
      const isOptions = typeof value === "object" && !Array.isArray(value);
      return [name, isOptions ? given(value as Record<string, unknown>) : value];
    }),
  );
}

/**
 * Lets Terraform go on after the project's folder was renamed. By default, cdktf names each state in that folder by its absolute path.
 *
 * @param scope a construct of the program, once its stacks have their backends
 */
export function followRenamedProject({ node: { root } }: IConstruct): void {
  if (!App.isApp(root)) return;
  for (const stack of root.node.findAll().filter(TerraformStack.isStack)) {
    const config = localBackendOf(stack) ?? {};
    const folder = writableStackFolder(stack);
    if (folder === undefined || dirname(String(config.path)) !== process.cwd()) continue;
    // eslint-disable-next-line no-restricted-properties -- Terraform runs with the same variables
    reconcileRecordedBackend(folder, { type: "local", config }, dataFolder(process.env));
  }
}
