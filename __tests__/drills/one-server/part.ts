import { installPackages } from "../../../tools/simulation/lab/host";
import { isOnPath } from "../../../tools/terminal/find-program";
import { buildImages } from "../applications/images/build-images";
import { APPLICATIONS } from "../applications/part";
import { hoursAroundNow } from "../changes/night-reboots";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { EVENTS } from "./events";
import { ServerStack } from "./server-stack";

/** WordPress and MariaDB on one host that is master and agent, from which the cluster grows. */
export const ONE_SERVER: Part = { drills: EVENTS, play };

async function play(options: RunOptions): Promise<Run> {
  const { print } = options;
  // all of them, so that both parts share one entry of the cache
  const built = await buildImages(APPLICATIONS, print);
  installPackages(isOnPath("restic") ? [] : ["restic"], print);
  return playInLab({ ...options, images: [built.layout] }, async (place) => {
    const { interrupt, outcomes, step, keepLogsOfFailure } = place;
    const stack = await ServerStack.start(place, built, print);
    const goesOn = () => allPassed(outcomes) && !interrupt.happened;
    await step("one host becomes a cluster, and serves a blog over HTTPS", async () => {
      await stack.deploy({ rebootHours: hoursAroundNow() });
      await stack.blog.setUp();
      await stack.check();
    });
    for (const event of chosen(EVENTS, options))
      if (goesOn()) await step(event.title, () => event.play(stack).then(() => stack.check()));
    if (goesOn())
      await step("a destroy leaves the hosts as they were, apart from the blog's data", () =>
        stack.destroy(),
      );
    await keepLogsOfFailure();
  });
}
