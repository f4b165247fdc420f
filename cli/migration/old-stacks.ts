/** Finds the stacks that are in an earlier format, and lets Terraform plan them. It changes nothing. */
import type { Session } from "../deploy/session";
import { COMMAND, progress } from "../../client/terminal/print";
import { shellWord } from "../../lib/contracts/shell-word";
import { lacksRemoteState } from "../../client/terraform/run-terraform";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";
import type { OldStack } from "./facts";
import { closedGates, type Gate, gatesOf, throughGates } from "./gate";
import { storedState } from "./state";

/** An old stack in a session. */
export interface FoundStack {
  readonly stack: OldStack;
  readonly runner: StackRunner;
  readonly gates: readonly Gate[];
  /** Absent if it reads outputs that another stack gets only with its migration. */
  readonly planned?: PlannedStack;
}

/**
 * The old ones among the stacks that the command line chooses, in the order of their dependencies.
 *
 * @throws Error if a stack that is left out shares a cluster with them; TerraformFailure if a plan is refused
 */
export async function findOldStacks(session: Session): Promise<FoundStack[]> {
  const chosen = await oldAmong(session.chosen.map(session.runnerOf));
  const clusters = chosen.flatMap(({ gates }) => gates.map(({ cluster }) => cluster));
  const others = session.all
    .filter((stack) => !session.chosen.some(({ name }) => name === stack.name))
    .map(session.runnerOf)
    .filter(({ template }) => gatesOf(template).some(({ cluster }) => clusters.includes(cluster)));
  const missing = await oldAmong(others);
  if (missing.length > 0) {
    const names = [...chosen, ...missing].map(({ stack }) => shellWord(stack.name)).join(" ");
    throw new Error(`the stacks of a cluster are migrated together; run: npx ${COMMAND} deploy ${names}`);
  }
  const found: FoundStack[] = [];
  for (const one of chosen) found.push({ ...one, planned: await plan(one.runner, session, found) });
  return found;
}

async function oldAmong(runners: readonly StackRunner[]): Promise<FoundStack[]> {
  const found: FoundStack[] = [];
  for (const runner of runners.filter(({ template }) => gatesOf(template).length > 0)) {
    const { name, folder, template } = runner;
    const state = await storedState(runner);
    const gates = closedGates(template, state);
    if (gates.length > 0) found.push({ stack: { name, folder, template, state }, runner, gates });
  }
  return found;
}

async function plan(
  closed: StackRunner,
  { stop }: Session,
  earlier: readonly FoundStack[],
): Promise<PlannedStack | undefined> {
  const runner = throughGates(closed, "running");
  const [secret] = runner.decomposedSecrets;
  if (secret !== undefined)
    throw new Error(
      `the variable ${secret} has decomposed letters, which tasks now get unchanged. Your databases and backups know it in ` +
        "Unicode's composed form (NFC), so write it in that form",
    );
  progress(`${runner.name}: planning its migration`);
  try {
    const planned = await runner.plan(false, stop.signal);
    if (planned.plan !== undefined) return planned;
    // After a kill in the last phase, nothing else is left to change, and an empty plan has no outputs.
    const gates = gatesOf(runner.template).map(({ address }) => address);
    return await runner.plan(false, stop.signal, [], gates);
  } catch (error) {
    if (earlier.length > 0 && lacksRemoteState(error)) return undefined;
    throw error;
  } finally {
    runner.discardPlan();
  }
}
