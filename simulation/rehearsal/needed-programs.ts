import { spawnSync } from "node:child_process";
import { requireNamespaces } from "../../client/system/namespaces";
import { provideSystemPrograms } from "../../client/system/programs";
import {
  originalTerraform,
  provideTerraform,
  terraformProgram,
} from "../../client/terraform/provide-terraform";

/** The oldest Terraform with everything that the stacks use, such as ephemeral variables. */
const OLDEST_TERRAFORM = { major: 1, minor: 10 };

const INSTALL_TERRAFORM = "https://developer.hashicorp.com/terraform/install";

/**
 * Checks that this host has the namespaces and the programs that a rehearsal needs. Downloads private copies of those that need no root.
 *
 * @returns Terraform's version
 * @throws Error that names what is missing or too old, and how to install it
 */
export function requirePrograms(): string {
  requireNamespaces();
  provideSystemPrograms();
  provideTerraform();
  const { error, status, stdout, stderr } = spawnSync(originalTerraform(), ["version", "-json"]);
  // 127 is from the wrapper in node_modules/.bin, if it finds no program either
  if (error !== undefined || status === 127) {
    throw new Error(
      `rehearsal: TERRAFORM_BINARY_NAME must name a program, got ${JSON.stringify(terraformProgram())}: ${error?.message ?? stderr.toString().trim()}`,
    );
  }
  return recentTerraform(stdout.toString());
}

/**
 * Refuses a Terraform that is too old.
 *
 * @param json output of `terraform version -json`
 * @returns its version
 * @throws Error that names the oldest version that works, and where to get it
 */
export function recentTerraform(json: string): string {
  const version = /"terraform_version":\s*"([^"]*)"/.exec(json)?.[1] ?? "";
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const oldest = OLDEST_TERRAFORM;
  if (major < oldest.major || (major === oldest.major && minor < oldest.minor)) {
    throw new Error(
      `rehearsal: terraform must be ${oldest.major}.${oldest.minor} or newer, got ${JSON.stringify(version)}; ` +
        `install it from ${INSTALL_TERRAFORM}`,
    );
  }
  return version;
}
