/** Environment variable that is set in shells and commands of a rehearsal or lab. The AWS CLI asks the real AWS there too. */
export const SIMULATED_VARIABLE = "SIMULATED_AWS_ACCOUNT";

/** Whether Terraform works on simulated machines in this environment. The command `provider` sets only the second variable. */
export function isSimulation(env: NodeJS.ProcessEnv): boolean {
  return Boolean(env[SIMULATED_VARIABLE] || env.TF_REATTACH_PROVIDERS);
}
