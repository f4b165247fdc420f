import type { Interrupt } from "../../../tools/terminal/interrupt";
import { bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { LAUNCHER } from "../lab-cluster";
import { type Outcome, outcomeLine, timed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { DEPLOY_EVENTS, deployFirst } from "./deploy-events";
import { FAILURE_EVENTS } from "./failure-events";
import type { JobEvent } from "./job-event";
import { JobStack } from "./job-stack";
import { RUN_EVENTS } from "./run-events";

/** Jobs on hosts of your own, whose runs are counted on the agents while commands, masters and agents fail. */
export const COUNTED_RUNS: Part = { drills: [...RUN_EVENTS, ...DEPLOY_EVENTS, ...FAILURE_EVENTS], play };

/** Six tries would otherwise take more than five minutes. */
const SHORTER_WAITS = `echo BACKOFF_MOST_SEC=20 >${LAUNCHER}/etc/periods && systemctl restart mesos-launcher`;

function play(options: RunOptions): Promise<Run> {
  return playInLab(options, async ({ lab, interrupt, startProject, outcomes, step, keepLogsOfFailure }) => {
    const hosts = await bootHosts(lab, options);
    const before = await footprints(hosts);
    const stack = new JobStack(await startProject(), hosts);
    if (await step("a new cluster runs a migration, and then its service", () => begin(stack, hosts)))
      outcomes.push(...(await playEvents(stack, options, interrupt)));
    await keepLogsOfFailure();
    await step("a destroy leaves the hosts as they were", async () => {
      await stack.destroy();
      await changedSince(hosts, before);
    });
  });
}

async function begin(stack: JobStack, hosts: readonly PlainHost[]): Promise<void> {
  await deployFirst(stack);
  await takeAddresses(hosts);
  await stack.onMasters(SHORTER_WAITS);
}

async function playEvents(stack: JobStack, options: RunOptions, interrupt: Interrupt): Promise<Outcome[]> {
  const inTurn = async (events: readonly JobEvent[], after?: () => Promise<void>) => {
    const outcomes: Outcome[] = [];
    for (const event of chosen(events, options)) {
      if (interrupt.happened || (event.onRequest && options.only === undefined)) continue;
      outcomes.push(await measured(event, stack, after));
      options.print(outcomeLine(outcomes.at(-1) as Outcome));
    }
    return outcomes;
  };
  const together = await Promise.all([...RUN_EVENTS.map((event) => inTurn([event])), inTurn(DEPLOY_EVENTS)]);
  const alone = await inTurn(FAILURE_EVENTS, () => stack.untilHealthy());
  const title = "no job has run again since its event";
  const again = await measured(
    { title, play: () => Promise.resolve(`${stack.countAgain()} runs in all`) },
    stack,
  );
  return [...together.flat(), ...alone, again];
}

/** Plays an event, and adds its figures to its title. */
async function measured(
  { title, play }: Pick<JobEvent, "title" | "play">,
  stack: JobStack,
  after?: () => Promise<void>,
): Promise<Outcome> {
  let figures = "";
  const outcome = await timed(title, async () => {
    const found = await play(stack);
    if (typeof found === "string") figures = `: ${found}`;
    await after?.();
  });
  return { ...outcome, title: title + figures };
}
