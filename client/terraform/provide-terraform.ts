import { spawnSync } from "node:child_process";
import * as path from "node:path";
import { shellWord } from "../../lib/contracts/shell-word";
import { dataEnvironment } from "../stacks/data-folder";
import { findOriginal, isOnPath } from "../terminal/find-program";
import { withoutActionWrapper } from "./action-wrapper";

const SCRIPT = path.join(__dirname, "bin/private-terraform");

/** The program that cdktf runs as Terraform: `terraform`, or the one that `TERRAFORM_BINARY_NAME` names, such as `tofu`. */
export function terraformProgram(environment: NodeJS.ProcessEnv = process.env): string {
  return environment.TERRAFORM_BINARY_NAME || "terraform";
}

/** The name or path with which to start that program. */
export function terraformToStart(): string {
  return withoutActionWrapper(terraformProgram());
}

/** The path of that program on this computer, also inside a rehearsal. */
export function originalTerraform(): string {
  return withoutActionWrapper(findOriginal(terraformProgram()));
}

/**
 * Makes sure that Terraform is on `PATH`: the user's own, or else a private copy, which is downloaded the first time. Does nothing
 * if `TERRAFORM_BINARY_NAME` names another program.
 *
 * @returns the folder that was added to `PATH`; undefined if Terraform was on it already
 * @throws Error if there is no private copy and it cannot be downloaded; the reason has been printed
 */
export function provideTerraform(): string | undefined {
  if (terraformProgram() !== "terraform" || isOnPath("terraform")) return undefined;
  const { status, stdout } = spawnSync("bash", [SCRIPT], {
    encoding: "utf8",
    env: process.env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (status !== 0) {
    throw new Error("terraform must be on PATH, got none, and no private copy either; see the reason above");
  }
  const folder = stdout.trimEnd();
  process.stderr.write(`terraform is not on PATH: using the private copy in ${folder}\n`);
  process.env.PATH = [process.env.PATH, folder].filter(Boolean).join(path.delimiter);
  return folder;
}

/** The start of a command line with which the user can run Terraform for the stack in a folder. */
export function terraformIn(folder: string): string {
  const variables = Object.entries(dataEnvironment(folder)).map(
    ([name, value]) => `${name}=${shellWord(value)}`,
  );
  return [
    ...variables,
    shellWord(terraformProgram()),
    `-chdir=${shellWord(path.relative(".", folder))}`,
  ].join(" ");
}
