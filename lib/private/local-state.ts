/** Reads a state that is a file on this computer. */
import { join, resolve } from "node:path";
import { App, TerraformBackend, TerraformStack } from "cdktf";
import { textOrEmpty } from "../contracts/text-file";
import type { TerraformData } from "./terraform-data";

type Environment = Readonly<Record<string, string | undefined>>;

interface State {
  readonly resources?: readonly {
    readonly name: string;
    readonly instances: readonly { readonly attributes: { readonly input?: { readonly value: unknown } } }[];
  }[];
}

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

/** The options of a stack's backend, if that is the local one. */
export function localBackendOf(stack: TerraformStack): { path?: string; workspace_dir?: string } | undefined {
  const backend = stack.node.findAll().find((one) => TerraformBackend.isBackend(one));
  return (backend?.toTerraform() as Backend | undefined)?.terraform?.backend?.local;
}

/** The deployed input of a resource; undefined if it has none, or its state is elsewhere. Call it once the stack has its backend. */
export function localInputOf(resource: TerraformData): unknown {
  const stack = TerraformStack.of(resource);
  const local = localBackendOf(stack);
  if (local?.path === undefined) return undefined;
  const folder = join(App.of(stack).outdir, "stacks", stack.node.id);
  // eslint-disable-next-line no-restricted-properties -- Terraform runs with the same variables
  const workspace = selectedWorkspace(folder, process.env);
  const file = workspace
    ? join(local.workspace_dir ?? WORKSPACES, workspace, "terraform.tfstate")
    : local.path;
  try {
    const { resources = [] } = JSON.parse(textOrEmpty(resolve(folder, file))) as State;
    return resources.find(({ name }) => name === resource.friendlyUniqueId)?.instances[0]?.attributes.input
      ?.value;
  } catch {
    // It is missing or empty. Terraform reports a damaged one.
    return undefined;
  }
}
