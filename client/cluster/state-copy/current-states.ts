/** The ways in which commands get the current states. */
import { MASTER_VARIABLE } from "../../../lib/contracts/state-copy-format";
import type { SynthOptions } from "../../stacks/current-stacks";
import { synthesize } from "../../stacks/synthesize";
import { progress, warn } from "../../terminal/print";
import { type Purpose, StateCopies } from ".";
import type { LoginOptions } from "./declared-clusters";
import { Locked } from "./master";

/** Opens the copies. A synth reads the states, so it runs again if one has changed. */
export async function openCopies(
  copies: StateCopies,
  purpose: Purpose,
  { skipSynth }: SynthOptions,
): Promise<void> {
  if (!(await copies.open(purpose))) return;
  if (skipSynth)
    return warn("the stacks were synthesized without this state; to be safe, leave out --skip-synth");
  progress("synthesizing the stacks again, with that state");
  synthesize(process.cwd());
}

/** For a command that only needs the machines. It asks the masters only if this folder lacks the state, or owes them an upload. */
export async function provideState(stack: string, options: LoginOptions): Promise<void> {
  const copies = new StateCopies(process.cwd(), [stack], options);
  if (!copies.isPending && !copies.lacksState(stack) && !process.env[MASTER_VARIABLE]) return;
  await openCopies(copies, "read", {}).catch((error: unknown) => {
    // The command works without the upload, and the deploy that holds the lock may be the one that owes it.
    if (!(error instanceof Locked) || copies.lacksState(stack)) warn((error as Error).message);
  });
  await copies.close();
}
