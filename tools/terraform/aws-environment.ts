export { SIMULATED_VARIABLE } from "../../lib/contracts/simulated-shell";
export { requireSimulatedShell, SIMULATED_SHELL } from "../../lib/private/simulated-shell";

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
