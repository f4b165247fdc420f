import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeTerraformSettings } from "../../development/real-provider/installed";

/**
 * Environment in which Terraform uses the installed real provider with moto.
 *
 * @param version of the provider; by default that of `writeTerraformSettings`
 */
export function terraformEnvironment(home: string, motoUrl: string, version?: string): NodeJS.ProcessEnv {
  return {
    PATH: process.env.PATH,
    HOME: home,
    TF_CLI_CONFIG_FILE: writeTerraformSettings(home, version),
    CHECKPOINT_DISABLE: "1",
    CDKTF_MESOS_IMAGE_LOOKUP: "off",
    // less garbage collection; without any, new memory takes as long
    GOGC: "400",
    AWS_ENDPOINT_URL: motoUrl,
    AWS_EC2_METADATA_DISABLED: "true",
  };
}

/** Makes the rehearsals of this test file take the AWS provider from where it is installed, as from a user's mirror. */
export function useInstalledProvider(folder: string, version: string): void {
  const mirror = join(process.env.REAL_PROVIDER ?? "", `aws-${version}`, "plugins");
  const settings = join(folder, "settings.tfrc");
  writeFileSync(
    settings,
    `provider_installation {\n  filesystem_mirror {\n    path = ${JSON.stringify(mirror)}\n  }\n}\n`,
  );
  process.env.TF_CLI_CONFIG_FILE = settings;
  process.env.TF_PLUGIN_CACHE_DIR = folder;
}
