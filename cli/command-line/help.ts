/** Says where to run a command for a deployed cluster. */
export const WHERE_TO_RUN = `
Run it in the project's folder: it finds the cluster in the stack's outputs.`;

/**
 * End of the help of a command for a deployed cluster.
 *
 * @param problem the meaning of exit code 1, if the command has that
 */
export function clusterHelp(success: string, problem?: string): string {
  return [
    WHERE_TO_RUN,
    "\nExit codes:",
    `  0  ${success}`,
    ...(problem === undefined ? [] : [`  1  ${problem}`]),
    "  2  it failed, for example with no cluster, no answer or a wrong argument",
  ].join("\n");
}

/** The same for a command that either succeeds or fails. */
export const CLUSTER_HELP: string = clusterHelp("it succeeded");

/** End of the help of a command that needs no cluster, and either succeeds or fails. */
export const EXIT_CODES = `
Exit codes:
  0  it succeeded
  1  it failed, or an argument is wrong`;
