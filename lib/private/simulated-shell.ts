import { SIMULATED_VARIABLE } from "../contracts/simulated-shell";
import { shellWord } from "../contracts/shell-word";

/** Terraform variable that is true in the same places. Only the stacks of a simulation's copy declare it. */
export const SIMULATED_SHELL = "simulated_shell";

/** The refusal for shells without the simulation's environment, or undefined if the folder is not a simulation's copy of a project. */
export function refusalIn(folder: string): string | undefined {
  const [, run] = /^(.*\/\.(?:rehearsal|lab)\/run-[^/]+)\/project$/.exec(folder) ?? [];
  if (run === undefined) return undefined;
  return `this is a copy of your project for simulated machines, but this shell would reach real ones; first run: source ${shellWord(`${run}/environment.sh`)}`;
}

/**
 * Refuses to work in a simulation's copy of a project without its environment: there, a deploy would reach the real account or hosts.
 *
 * @throws Error with the command that sets the environment
 */
// eslint-disable-next-line no-restricted-properties -- it only refuses, and changes no result
export function requireSimulatedShell(folder: string, environment = process.env): void {
  const refusal = refusalIn(folder);
  if (refusal !== undefined && !environment[SIMULATED_VARIABLE]) throw new Error(refusal);
}
