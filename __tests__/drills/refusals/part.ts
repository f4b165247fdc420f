import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { REFUSALS } from "./refusals";

/** Each refusal has a VPC range of its own, from this one on; lower ones are for clusters of the lab. */
const FIRST_RANGE = 100;

/** Number of refusals played at the same time: as many machines as two cores can run. */
const SIDE_BY_SIDE = 6;

/** Machines that must not become nodes, or only later, and must report why. */
export const REFUSED_MACHINES: Part = { drills: REFUSALS, play };

async function play(options: RunOptions): Promise<Run> {
  const waiting = chosen(REFUSALS, options);
  const { succeeded, outcomes } = await playInLab(options, ({ lab, standIns, interrupt, step }) => {
    const lane = async () => {
      while (!interrupt.happened) {
        const refusal = waiting.shift();
        if (refusal === undefined) return;
        const range = FIRST_RANGE + REFUSALS.indexOf(refusal);
        await step(refusal.title, () => refusal.play({ lab, standIns, range }));
      }
    };
    return Promise.all(Array.from({ length: SIDE_BY_SIDE }, lane));
  });
  const inOrder = REFUSALS.flatMap(({ title }) => outcomes.filter((outcome) => outcome.title === title));
  return { succeeded, outcomes: inOrder };
}
