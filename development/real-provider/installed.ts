import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** Version of the AWS provider that the library requires. */
export const REQUIRED_VERSION = "6.37.0";

/** An older version of the AWS provider, with which a stored state may have been written. */
export const FIRST_VERSION = "6.25.0";

const NULL_VERSION = "3.2.4";

/** The program of the AWS provider. */
export function providerProgram(): string {
  return join(providerFolder("aws", REQUIRED_VERSION), `terraform-provider-aws_v${REQUIRED_VERSION}`);
}

/**
 * Writes settings with which Terraform runs these providers, whatever version a stack requires. Such a stack needs no `terraform init`,
 * which would compute the checksum of a gigabyte.
 *
 * @returns the file, for `TF_CLI_CONFIG_FILE`
 */
export function writeTerraformSettings(folder: string, version = REQUIRED_VERSION): string {
  const file = join(folder, `aws-${version}.tfrc`);
  const overrides = {
    "hashicorp/aws": providerFolder("aws", version),
    "hashicorp/null": providerFolder("null", NULL_VERSION),
  };
  const lines = Object.entries(overrides).map(([name, path]) => `    "${name}" = ${JSON.stringify(path)}`);
  writeFileSync(file, `provider_installation {\n  dev_overrides {\n${lines.join("\n")}\n  }\n}\n`);
  return file;
}

/**
 * Folder with the program of a provider.
 *
 * @throws Error if `bin/offline` has not installed it
 */
function providerFolder(name: string, version: string): string {
  const installed = process.env.REAL_PROVIDER;
  if (installed === undefined) {
    throw new Error("REAL_PROVIDER must be set; run this by development/real-provider/bin/offline");
  }
  const plugins = "plugins/registry.terraform.io/hashicorp";
  return join(installed, `${name}-${version}`, plugins, name, version, "linux_amd64");
}
