import { buildImages } from "../images/image-layout";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { POSTGRES } from "./declared";
import { EVENTS } from "./events";
import { VolumeStack } from "./volume-stack";

/** Events that the data on EBS disks must survive, while a client inserts rows into PostgreSQL. */
export const KEPT_DATA: Part = { drills: EVENTS, play };

async function play(options: RunOptions): Promise<Run> {
  const { source, masters, print } = options;
  const events = chosen(EVENTS, options).filter((event) => (event.masters ?? 1) <= masters);
  const images = await buildImages([POSTGRES], source, print);
  return playInLab({ ...options, images }, async (place) => {
    const { standIns, directory, interrupt, outcomes, step, keepLogsOfFailure } = place;
    const stack = new VolumeStack(await place.startProject(), {
      ...options,
      artifacts: standIns.routes,
      directory,
    });
    const goesOn = () => allPassed(outcomes) && !interrupt.happened;
    try {
      const title = "a cluster runs PostgreSQL on a disk, and a writer of numbered lines on another";
      await step(title, () => stack.deploy().then(() => stack.check()));
      for (const event of events)
        if (goesOn()) await step(event.title, () => event.play(stack).then(() => stack.check()));
      if (goesOn()) await step("a destroy leaves only the snapshots that it lists", () => stack.destroy());
      await keepLogsOfFailure();
    } finally {
      await stack.client.stop();
    }
  });
}
