import { TOOLS_COMMAND } from "../terminal/command-name";
import { progress } from "../terminal/print";
import { checksBeforeRemovals } from "../terraform/agent-check";
import { applyPlan, type ApplyOptions, confirm, showPlan } from "./apply";
import { moveStates } from "./move-states";
import { Results } from "./progress/results";
import { inSession } from "./session";
import type { PlannedStack, StackRunner } from "../terraform/stack-runner";
import { UnfinishedMoves } from "./unfinished-moves";

/**
 * Deploys stacks, one after another. The plan of a stack may depend on the outputs of those before it, so each is confirmed by itself.
 *
 * @param names of the stacks; none means all
 */
export async function deploy(names: readonly string[], options: ApplyOptions): Promise<void> {
  const afterStop = `stopped; Terraform has written its state. To continue, run npx ${TOOLS_COMMAND} deploy again`;
  await inSession(names, options, afterStop, async (session) => {
    const { signal } = session.stop;
    const runners = session.chosen.map(session.runnerOf);
    if (options.migrateState) await moveStates(runners, true, signal);
    // so that no machine is created if a later stack cannot get its providers or its state
    const known: StackRunner[] = [];
    for (const runner of runners) if (!(await runner.prepare(signal))) known.push(runner);
    // the first stack fails early enough by itself
    for (const runner of runners.slice(1)) await runner.requireSavedPlans(signal);
    const results = new Results(session, runners);
    const early = planEarly(known, signal);
    const moves = new UnfinishedMoves(session);
    const deployPlan = async (runner: StackRunner, planned: PlannedStack): Promise<void> => {
      await showPlan(planned, options);
      if (planned.plan === undefined) return;
      await early.drop();
      await confirm(`Deploy ${runner.name}?`, options, signal);
      await applyPlan(session, runner, planned, options, results.hear);
      results.changed(runner.name);
      moves.changed();
    };
    try {
      for (const runner of runners) {
        let planned = await (early.take(runner) ?? runner.plan(false, signal));
        const checks = checksBeforeRemovals(planned.plan ?? {});
        if (checks.length > 0) {
          progress(`${runner.name}: a first plan checks the agents, so that no service is removed in vain`);
          await deployPlan(runner, await runner.plan(false, signal, checks));
          planned = await runner.plan(false, signal);
        }
        await deployPlan(runner, await moves.completed(runner, planned));
      }
    } finally {
      await early.drop();
    }
    await results.print();
    moves.warn();
  });
}

/** Plans that are made before their turn. They hold as long as no other stack is changed. */
interface EarlyPlans {
  take(runner: StackRunner): Promise<PlannedStack> | undefined;
  /** Forgets those that were not taken, and waits until their locks are released. */
  drop(): Promise<void>;
}

/** Number of stacks that are planned early. Each Terraform starts its own providers, and that of AWS takes about 600 MiB. */
const EARLY = 4;

/** Begins to plan stacks at the same time, because most deploys change only the last. */
function planEarly(runners: readonly StackRunner[], signal: AbortSignal): EarlyPlans {
  const dropped = new AbortController();
  signal.addEventListener("abort", () => dropped.abort());
  const plans = new Map(
    runners.slice(0, EARLY).map((runner) => [runner, runner.plan(false, dropped.signal)]),
  );
  const ended = Promise.allSettled(plans.values());
  return {
    take: (runner) => (dropped.signal.aborted ? undefined : plans.get(runner)),
    drop: async () => {
      dropped.abort();
      await ended;
    },
  };
}
