/**
 * The GitHub actions setup-terraform and setup-opentofu rename the program to `NAME-bin`, and put a Node script in its place. We go
 * past that script, because it:
 *
 * - turns exit code 2, a plan with changes, into 0
 * - copies all output into the outputs of the step, and a plan or a state in JSON contains sensitive values
 * - prints commands for GitHub among that output
 * - exits at the first signal, which closes Terraform's output and kills it before it has written its state
 *
 * `bin/safe-terraform` does the same for cdktf.
 *
 * @see https://github.com/hashicorp/setup-terraform/blob/main/wrapper/terraform.js
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { exists } from "../../lib/contracts/existence";
import { isProgram, pathFolders } from "../system/programs";

/** The real program, if this name or path leads to the wrapper of such an action; otherwise the same name or path. */
export function withoutActionWrapper(program: string): string {
  const folders = [process.env.TERRAFORM_CLI_PATH, process.env.TOFU_CLI_PATH].flatMap((one) => one || []);
  if (folders.length === 0) return program;
  const files = program.includes("/") ? [program] : pathFolders().map((one) => path.join(one, program));
  const found = files.find(isProgram);
  if (found === undefined) return program;
  const real = `${fs.realpathSync(found)}-bin`;
  const isOfAction = (folder: string) => attempt(() => fs.realpathSync(folder)) === path.dirname(real);
  return folders.some(isOfAction) && exists(real) ? real : program;
}
