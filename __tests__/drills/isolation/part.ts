import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { EVENTS } from "./events";
import { IsolationStack } from "./isolation-stack";

/** Tasks try every port of each other and of the cluster, all the time, and must reach exactly what is declared. */
export const DECLARED_CONNECTIONS: Part = { drills: EVENTS, play };

function play(options: RunOptions): Promise<Run> {
  if (options.masters < 3 || options.agents < 3) {
    options.print("isolation: left out, because it needs 3 masters and 3 agents");
    return Promise.resolve({ succeeded: options.only === undefined, outcomes: [] });
  }
  return playInLab(options, async ({ interrupt, startProject, step, keepLogsOfFailure }) => {
    const stack = new IsolationStack(await startProject(), options);
    try {
      if (
        await step("a cluster runs tasks with every kind of protection", () => stack.deploy({ version: 1 }))
      )
        for (const { title, play } of chosen(EVENTS, options))
          if (!interrupt.happened) await step(title, () => play(stack));
    } finally {
      stack.probes.stop();
    }
    options.print(`        the tasks tried ${stack.probes.tries} connections`);
    await keepLogsOfFailure();
    await step("it is destroyed", () => stack.destroy());
  });
}
