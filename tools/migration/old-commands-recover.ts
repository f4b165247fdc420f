/** `recover` with the state of an older format. */
import { COMMAND } from "../terminal/command-name";
import type { StackRunner } from "../terraform/stack-runner";
import { closedGates, storedState } from "./gate";

/**
 * The addresses that make a cluster count as old in a stack's state. If all its hosts are lost, there is nothing to migrate: without
 * these, the next plan sets it up in the present format.
 *
 * @param living the hosts that are still nodes of the cluster
 * @throws Error if the state is old and there are such hosts, because new ones cannot join them
 */
export async function oldFormatMarks(
  runner: StackRunner,
  cluster: string,
  living: readonly string[],
): Promise<string[]> {
  const gates = closedGates(runner.template, await storedState(runner)).filter(
    (one) => one.cluster === cluster,
  );
  if (gates.length === 0 || living.length === 0)
    return gates.flatMap(({ address, oldest }) => [address, oldest]);
  throw new Error(
    `an earlier release has set up ${living.join(", ")}, and this one cannot add hosts to such a cluster. Nothing was changed.\n` +
      `If only a volume is lost, run npx ${COMMAND} restore. Otherwise install the release that has deployed the cluster again, recover with it, and then upgrade.`,
  );
}
