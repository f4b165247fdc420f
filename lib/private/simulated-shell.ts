import { shellWord } from "./shell-word";

/** Environment variable that is set in shells and commands of a rehearsal or lab. The AWS CLI asks the real AWS there too. */
export const SIMULATED_VARIABLE = "SIMULATED_AWS_ACCOUNT";

/**
 * Refuses to work in a simulation's copy of a project without its environment: there, a deploy would reach the real account or hosts.
 *
 * @throws Error with the command that sets the environment
 */
// eslint-disable-next-line no-restricted-properties -- it only refuses, and changes no result
export function requireSimulatedShell(folder: string, environment = process.env): void {
  const [, run] = /^(.*\/\.(?:rehearsal|lab)\/run-[^/]+)\/project$/.exec(folder) ?? [];
  if (run === undefined || environment[SIMULATED_VARIABLE]) return;
  throw new Error(
    `this is a copy of your project for simulated machines, but this shell would reach real ones; first run: source ${shellWord(`${run}/environment.sh`)}`,
  );
}
