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
    // less garbage collection; without any, new memory takes as long
    GOGC: "400",
    AWS_ENDPOINT_URL: motoUrl,
    AWS_EC2_METADATA_DISABLED: "true",
  };
}
