import { buildImages } from "../images/image-layout";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { ComposeStack } from "./compose-stack";
import { EVENTS } from "./events";
import { hubName, IMAGES } from "./images";

/** Unchanged Compose files with real programs, which must answer requests and keep their data. */
export const COMPOSE_FILES: Part = { drills: EVENTS, play };

async function play(options: RunOptions): Promise<Run> {
  const images = await buildImages(IMAGES, options.source, options.print, hubName);
  return playInLab({ ...options, images }, async (place) => {
    const { interrupt, outcomes, step, keepLogsOfFailure } = place;
    const stack = await ComposeStack.start(place, options);
    const goesOn = () => allPassed(outcomes) && !interrupt.happened;
    const title = "four applications from three Compose files answer requests, each with its own data";
    await step(title, () => stack.deploy().then(() => stack.check()));
    for (const event of chosen(EVENTS, options))
      if (goesOn()) await step(event.title, () => event.play(stack).then(() => stack.check()));
    if (goesOn()) await step("they are destroyed", () => stack.destroy());
    await keepLogsOfFailure();
  });
}
