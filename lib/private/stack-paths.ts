/** Paths that stay right when the project moves, as between the plan and the apply of a pipeline. */
import { realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { App, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { attempt } from "../contracts/attempt";

/** Folder in which Terraform runs for a construct's stack. */
export function stackFolder(scope: IConstruct): string {
  return join(realPath(App.of(scope).outdir), "stacks", TerraformStack.of(scope).node.id);
}

/** The path from that folder to a file. */
export function fromStackFolder(scope: IConstruct, file: string): string {
  return relative(stackFolder(scope), realPath(file));
}

/** Resolves the symbolic links in a path, of which the last folders may not exist yet. */
export function realPath(path: string): string {
  const absolute = resolve(path);
  return attempt(() => realpathSync(absolute)) ?? join(realPath(dirname(absolute)), basename(absolute));
}
