import { shellWord } from "../terminal/shell-word";

/** Environment variable that is set in shells and commands of a rehearsal or lab. The AWS CLI asks the real AWS there too. */
export const SIMULATED_VARIABLE = "SIMULATED_AWS_ACCOUNT";

/**
 * Environment for programs of AWS: they get the keys with which the demo shop deploys. Without such keys, they find credentials as every
 * AWS tool does.
 */
export function awsEnvironment(): NodeJS.ProcessEnv {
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

/**
 * Refuses to work in a simulation's copy of a project without its environment: there, a command would reach the real account or hosts.
 *
 * @throws Error with the command that sets the environment
 */
export function requireSimulatedShell(folder: string, environment = process.env): void {
  const [, run] = /^(.*\/\.(?:rehearsal|lab)\/run-[^/]+)\/project$/.exec(folder) ?? [];
  if (run === undefined || environment[SIMULATED_VARIABLE]) return;
  throw new Error(
    `this is a copy of your project for simulated machines, but this shell would reach real ones; first run: source ${shellWord(`${run}/environment.sh`)}`,
  );
}
