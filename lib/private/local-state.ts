/** Finds a state that is a file on this computer. */
import { resolve } from "node:path";
import { TerraformBackend, type TerraformStack } from "cdktf";
import { textOrEmpty } from "../contracts/text-file";
import { stackOverride } from "./stack-overrides";

type Environment = Readonly<Record<string, string | undefined>>;

interface Backend {
  readonly terraform?: { readonly backend?: { readonly local?: { path?: string; workspace_dir?: string } } };
}

/** Folder with the local states of workspaces, except the one of the workspace `default`. */
export const WORKSPACES = "terraform.tfstate.d";

/** Folder of Terraform's own data, relative to a stack's folder or absolute. */
export function dataFolder(env: Environment): string {
  return env.TF_DATA_DIR || ".terraform";
}

/** The Terraform workspace that is selected for the stack in a folder; undefined for the workspace `default`. */
export function selectedWorkspace(folder: string, env: Environment): string | undefined {
  const name = env.TF_WORKSPACE || textOrEmpty(resolve(folder, dataFolder(env), "environment")).trim();
  return name === "" || name === "default" ? undefined : name;
}

/** The options of a stack's backend, if that is the local one. Overrides of the stack count. */
export function localBackendOf(stack: TerraformStack): { path?: string; workspace_dir?: string } | undefined {
  const backend = stack.node.findAll().find((one) => TerraformBackend.isBackend(one));
  const own = (backend?.toTerraform() as Backend | undefined)?.terraform?.backend?.local;
  const overrides = stackOverride(stack, "terraform") as Backend["terraform"];
  if (overrides === undefined || !("backend" in overrides)) return own;
  const { local } = { local: own, ...overrides.backend };
  return overrides.backend && local ? { ...own, ...local } : undefined;
}
