import { print } from "../terminal/print";
import { Narrator } from "../terraform/narrator";
import { untilStopped } from "../terraform/safe-stop";
import type { PlannedStack, StackRunner } from "../terraform/stack-runner";

/** Applies the last plan of a runner outside of a session, and shows the progress. */
export async function applyShown(runner: StackRunner, { plan }: PlannedStack): Promise<void> {
  if (plan === undefined) return;
  const narrator = new Narrator(print);
  await untilStopped("apply", (stop) =>
    runner.apply(plan, {
      signal: stop.signal,
      onLine: (line) => narrator.hear(line),
      onStart: (pid) => (stop.applying = pid),
    }),
  );
}
