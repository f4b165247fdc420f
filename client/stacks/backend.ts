import * as fs from "node:fs";
import * as path from "node:path";
import { parsed } from "../../lib/contracts/attempt";
import { canReach, exists, namesIn } from "../../lib/contracts/existence";
import { textOrEmpty } from "../../lib/contracts/text-file";
import type { Block, Template } from "./template";

/** The place of a stack's states. */
export interface Backend {
  /** Like `local` or `s3`; `cloud` for the block of that name. */
  readonly type: string;
  readonly config: Block;
}

/** The parts that we read of a state file. */
export interface State {
  /** An id that all versions of a state share. */
  readonly lineage: string;
  /** Number of this version. */
  readonly serial: number;
  readonly outputs?: Block;
  readonly resources: readonly {
    readonly mode: string;
    readonly type: string;
    readonly instances: readonly { readonly attributes?: Block }[];
  }[];
}

/** The workspace of those who use none. */
export const DEFAULT_WORKSPACE = "default";

/** The backend of a stack that declares none. */
export const IMPLICIT_BACKEND: Backend = { type: "local", config: {} };

/** The backend that a stack declares. */
export function backendOf({ terraform: { backend = {}, cloud } = {} }: Template): Backend {
  if (cloud !== undefined) return { type: "cloud", config: cloud };
  // an override may have set cdktf's default to null
  const [declared] = Object.entries(backend).flatMap(([type, config]) => (config ? { type, config } : []));
  return declared ?? IMPLICIT_BACKEND;
}

/** The options of a local backend with absolute paths, for the stack in a folder. */
export function localPaths(folder: string, { config }: Backend): Record<"path" | "workspace_dir", string> {
  return {
    path: path.resolve(folder, String(config.path ?? "terraform.tfstate")),
    workspace_dir: path.resolve(folder, String(config.workspace_dir ?? "terraform.tfstate.d")),
  };
}

/** The state file in a renamed project, if a backend still has its former absolute path, as cdktf writes it by default. */
export function movedState(project: string, { type, config: { path: old } }: Backend): string | undefined {
  if (type !== "local" || typeof old !== "string" || !path.isAbsolute(old) || canReach(old)) return undefined;
  const file = path.resolve(project, path.basename(old));
  return exists(file) ? file : undefined;
}

/** A value that is deeply equal for two stacks if they keep the state of a workspace in the same place. */
export function statePlace(folder: string, backend: Backend, workspace: string): unknown {
  const { type, config } = backend;
  const isDefault = workspace === DEFAULT_WORKSPACE;
  if (type === "local") return localPaths(folder, backend)[isDefault ? "path" : "workspace_dir"];
  if (type !== "s3") return backend;
  const prefix = isDefault ? "" : (config.workspace_key_prefix ?? "env:");
  return [(config.endpoints as Block | undefined)?.s3 ?? config.endpoint, config.bucket, prefix, config.key];
}

/** The state files of a local backend that have any content, by workspace. */
export function localStateFiles(folder: string, backend: Backend): Map<string, string> {
  const { path: file, workspace_dir: others } = localPaths(folder, backend);
  const names = namesIn(others);
  const files = names.map((name) => [name, path.join(others, name, "terraform.tfstate")] as const);
  return new Map(
    [[DEFAULT_WORKSPACE, file] as const, ...files].filter(
      ([, one]) => fs.statSync(one, { throwIfNoEntry: false })?.size,
    ),
  );
}

/** Reads a state file; undefined if only Terraform can, as for an encrypted one. */
export function readStateFile(file: string): State | undefined {
  const state = parsed<State>(textOrEmpty(file));
  return Array.isArray(state?.resources) ? state : undefined;
}

/** Type and id of each resource that a state manages. */
export function resourceIds({ resources }: State): string[] {
  return resources
    .filter(({ mode }) => mode === "managed")
    .flatMap(({ type, instances }) =>
      instances.map(({ attributes = {} }) => `${type} ${JSON.stringify(attributes.id ?? attributes)}`),
    );
}
