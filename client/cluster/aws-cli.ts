import { spawnSync } from "node:child_process";
import { SIMULATED_VARIABLE } from "../../lib/contracts/simulated-shell";
import { shellWord } from "../../lib/contracts/shell-word";
import type { AwsKeys, ProviderSettings } from "../terraform/provider-settings";

/** @throws Error in a rehearsal */
export function refuseInRehearsal(command: string): void {
  if (!process.env[SIMULATED_VARIABLE]) return;
  throw new Error(
    `${command} does not work in a rehearsal: it would ask the real AWS, which does not have the rehearsal's machines`,
  );
}

/** Where the AWS CLI works, and how it logs in. */
export interface AwsPlace {
  readonly region?: string;
  /** Set it for a request that could also succeed in another account. */
  readonly account?: string;
  /** By default, the AWS CLI has the credentials of the shell. */
  readonly provider?: ProviderSettings;
}

/**
 * Runs the AWS CLI, and returns what it prints.
 *
 * @throws Error if it is missing or fails, or has credentials for another account, and in a rehearsal
 */
export function aws(place: AwsPlace, ...args: string[]): unknown {
  refuseInRehearsal(`aws ${args.slice(0, 2).join(" ")}`);
  const { region, account, provider } = place;
  try {
    const env = loginEnvironment(place);
    const own = account && accountOf(env, region);
    if (own === account) return runAws(env, region, args);
    throw new Error(
      `the cluster is in the AWS account ${account}, but your credentials are for ${own}; use those that deployed it`,
    );
  } catch (error) {
    // A computer that only makes backups need not have the profile with which you deploy.
    if (!provider?.profile || !/config profile .* could not be found/.test((error as Error).message))
      throw error;
    return aws({ ...place, provider: { ...provider, profile: undefined } }, ...args);
  }
}

/**
 * Environment with a provider's credentials. As in Terraform, its keys override its profile, which overrides the shell's keys.
 *
 * @throws Error if a role cannot be assumed, unless the credentials are for its account already
 */
export function loginEnvironment({ region, provider = { roles: [] } }: AwsPlace): NodeJS.ProcessEnv {
  const { profile, configFile, credentialsFile, keys, roles } = provider;
  let env: NodeJS.ProcessEnv = {
    ...awsEnvironment(),
    ...(configFile && { AWS_CONFIG_FILE: configFile }),
    ...(credentialsFile && { AWS_SHARED_CREDENTIALS_FILE: credentialsFile }),
    ...(profile && { AWS_PROFILE: profile, AWS_DEFAULT_PROFILE: undefined }),
    ...((profile || keys) && keyVariables(keys)),
  };
  try {
    for (const role of roles) {
      const response = runAws(env, region, ["sts", "assume-role", "--cli-input-json", JSON.stringify(role)]);
      env = { ...env, ...keyVariables((response as { readonly Credentials: AwsKeys }).Credentials) };
    }
  } catch (error) {
    if (accountOf(env, region) !== roles.at(-1)?.RoleArn.split(":")[4]) throw error;
  }
  return env;
}

/** Options for a command of the AWS CLI that the user is to run. */
export function placeOptions({ region, provider }: AwsPlace): string {
  const profile = provider?.roles.length === 0 ? provider.profile : undefined;
  return `--region ${region}${profile === undefined ? "" : ` --profile ${shellWord(profile)}`}`;
}

/** The line that follows such a command if it needs a role, for which the AWS CLI has no option. */
export function roleNote({ provider }: AwsPlace): string[] {
  const role = provider?.roles.at(-1);
  return role === undefined ? [] : [`Run it with a profile or credentials for the role ${role.RoleArn}.`];
}

/** Sets these keys, and removes all other credentials. */
function keyVariables(keys: AwsKeys | undefined): NodeJS.ProcessEnv {
  return {
    AWS_ACCESS_KEY_ID: keys?.AccessKeyId,
    AWS_SECRET_ACCESS_KEY: keys?.SecretAccessKey,
    AWS_SESSION_TOKEN: keys?.SessionToken,
    AWS_SECURITY_TOKEN: undefined,
    AWS_WEB_IDENTITY_TOKEN_FILE: undefined,
  };
}

function accountOf(env: NodeJS.ProcessEnv, region: string | undefined): string {
  return (runAws(env, region, ["sts", "get-caller-identity"]) as { readonly Account: string }).Account;
}

/** Runs the AWS CLI with these credentials, and returns what it prints. */
export function runAws(env: NodeJS.ProcessEnv, region: string | undefined, args: readonly string[]): unknown {
  refuseInRehearsal(`aws ${args.slice(0, 2).join(" ")}`);
  const { error, status, stdout, stderr } = spawnSync(
    "aws",
    [...args, ...(region ? ["--region", region] : []), "--output", "json"],
    { encoding: "utf8", env: { ...env, AWS_PAGER: "" }, maxBuffer: 64 * 1024 * 1024 },
  );
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") {
    throw new Error(
      "there is no aws on PATH; install the AWS CLI: " +
        "https://docs.aws.amazon.com/cli/latest/userguide/getting-started-install.html",
    );
  }
  if (status !== 0) {
    throw new Error(`aws ${args.slice(0, 2).join(" ")} failed: ${error?.message ?? stderr.trim()}`);
  }
  return JSON.parse(stdout);
}

/**
 * Environment for programs of AWS: they get the keys with which the demo shop deploys. Without such keys, they find credentials as every
 * AWS tool does.
 */
function awsEnvironment(): NodeJS.ProcessEnv {
  const { TF_VAR_access_key: key, TF_VAR_secret_key: secret, TF_VAR_session_token: token } = process.env;
  if (!key || !secret) return process.env;
  return {
    ...process.env,
    AWS_ACCESS_KEY_ID: key,
    AWS_SECRET_ACCESS_KEY: secret,
    // AWS would refuse a session token that belongs to other keys
    AWS_SESSION_TOKEN: token || undefined,
  };
}
