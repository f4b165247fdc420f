import { readFileSync, realpathSync } from "node:fs";
import { delimiter, join } from "node:path";
import { attempt } from "../../contracts/attempt";
import type { Environment } from "../settings/read-settings";

/** Shown at synth when there is no Terraform: a deploy then ends with nothing but `execvp(3) failed`. */
export const NO_TERRAFORM =
  "terraform is not on PATH, and cdktf cannot deploy without it: install Terraform 1.10 or newer from " +
  "https://developer.hashicorp.com/terraform/install";

/** Whether Terraform is on `PATH`. Always true if the environment has no `PATH`, or `TERRAFORM_BINARY_NAME` names another program. */
export function hasTerraform({ PATH, TERRAFORM_BINARY_NAME: name }: Environment): boolean {
  if (PATH === undefined || (name && name !== "terraform")) return true;
  return PATH.split(delimiter).some((folder) => isTerraform(join(folder || "..", "terraform")));
}

/** In `node_modules/.bin`, that name is a link to our wrapper, or with pnpm a script that runs it. */
function isTerraform(file: string): boolean {
  const real = attempt(() => realpathSync(file));
  if (real === undefined) return false;
  const target = real.endsWith("/.bin/terraform") ? readFileSync(real, "latin1") : real;
  return !/\/safe-terraform(?:"|$)/.test(target);
}
