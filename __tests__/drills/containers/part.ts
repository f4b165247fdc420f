import { buildImages } from "../images/image-layout";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { ContainerStack } from "./container-stack";
import { IMAGES } from "./declared";
import { EVENTS } from "./events";

/** Checks the properties that ordinary containers need, with nginx, PostgreSQL and Redis in one cluster. */
export const ORDINARY_CONTAINERS: Part = { drills: EVENTS, play };

async function play(options: RunOptions): Promise<Run> {
  const images = await buildImages(Object.values(IMAGES), options.source, options.print);
  return playInLab({ ...options, images }, async ({ interrupt, startProject, step, keepLogsOfFailure }) => {
    const stack = new ContainerStack(await startProject(), options);
    if (
      await step("a cluster runs two applications with nginx and Redis, and PostgreSQL", () => stack.deploy())
    )
      for (const { title, play } of chosen(EVENTS, options))
        if (!interrupt.happened)
          await step(title, () => play(stack).then(() => stack.cluster.untilServing()));
    await keepLogsOfFailure();
    await step("it is destroyed", () => stack.destroy());
  });
}
