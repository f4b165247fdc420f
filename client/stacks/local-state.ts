import * as path from "node:path";
import { parsed } from "../../lib/contracts/attempt";
import { textOrEmpty } from "../../lib/contracts/text-file";
import { selectedWorkspace } from "./data-folder";
import { readStack } from "./stack-files";

/**
 * Reads the outputs of a stack from its state file, which is much faster than `terraform output`.
 *
 * @returns undefined if only Terraform can read them: from another backend, a workspace, or an encrypted state
 */
export function outputsInLocalState(folder: string, env = process.env): object | undefined {
  const file = readStack(folder).terraform?.backend?.local?.path;
  if (typeof file !== "string" || selectedWorkspace(folder, env) !== undefined) return undefined;
  return parsed<{ outputs?: object }>(textOrEmpty(path.resolve(folder, file)))?.outputs;
}
