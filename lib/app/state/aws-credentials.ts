import { homedir } from "node:os";
import { join } from "node:path";
import { exists } from "../../contracts/existence";
import type { Environment } from "../settings/read-settings";

/** Environment variables that give AWS tools credentials, besides the files in `~/.aws`. */
const VARIABLES = [
  "AWS_ACCESS_KEY_ID",
  "AWS_PROFILE",
  "AWS_WEB_IDENTITY_TOKEN_FILE",
  "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
  "AWS_CONTAINER_CREDENTIALS_FULL_URI",
];

/** Options of the backend that locate credentials. */
const OPTIONS = [
  "profile",
  "assume_role_with_web_identity",
  "shared_config_files",
  "shared_credentials_files",
];

/** Shown at synth when Terraform will probably not be able to read a state in S3. */
export const NO_CREDENTIALS =
  "the state is in S3, and no AWS credentials were found to read it. Terraform does not use variables " +
  "like TF_VAR_access_key for that: export AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for a temporary key, " +
  "AWS_SESSION_TOKEN; or export AWS_PROFILE. An EC2 instance whose role may read the state needs none of these.";

/**
 * Whether Terraform may find credentials for a state in S3. Those from the role of an EC2 instance are not detected.
 *
 * @see https://docs.aws.amazon.com/sdkref/latest/guide/standardized-credentials.html
 */
export function mayFindCredentials(env: Environment, options: Readonly<Record<string, unknown>>): boolean {
  const home = join(env.HOME || homedir(), ".aws");
  const files = [
    env.AWS_SHARED_CREDENTIALS_FILE || join(home, "credentials"),
    env.AWS_CONFIG_FILE || join(home, "config"),
  ];
  return VARIABLES.some((name) => env[name]) || OPTIONS.some((name) => name in options) || files.some(exists);
}
