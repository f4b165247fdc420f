import { installPackages } from "../../../tools/simulation/lab/host";
import { isOnPath } from "../../../tools/terminal/find-program";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { ApplicationStack } from "./application-stack";
import { checkDump, writeDump } from "./dump";
import { EVENTS } from "./events";
import { buildImages } from "./images/build-images";
import type { Site } from "./site";
import { DOKUWIKI } from "./sites/dokuwiki";
import { PYPISERVER } from "./sites/pypiserver";
import { RADICALE } from "./sites/radicale";
import { TIDDLYWIKI } from "./sites/tiddlywiki";
import { WAGTAIL } from "./sites/wagtail";
import { WORDPRESS } from "./sites/wordpress";

/** Applications of other authors, from Compose files as their users write them. They must keep what they store. */
export const REAL_APPLICATIONS: Part = { drills: EVENTS, play };

export const APPLICATIONS = [WORDPRESS, WAGTAIL, DOKUWIKI, RADICALE, TIDDLYWIKI, PYPISERVER];

async function play(options: RunOptions): Promise<Run> {
  const { print } = options;
  const built = await buildImages(APPLICATIONS, print);
  installPackages(isOnPath("restic") ? [] : ["restic"], print);
  return playInLab({ ...options, images: [built.layout], mesosDisk: true }, async (place) => {
    const { interrupt, outcomes, step, keepLogsOfFailure } = place;
    const stack = await ApplicationStack.start(place, APPLICATIONS, built, print);
    const dump = writeDump((stack.sites[APPLICATIONS.indexOf(WORDPRESS)] as Site).folder);
    const check = () => stack.use().then(() => checkDump(stack, dump));
    const goesOn = () => allPassed(outcomes) && !interrupt.happened;
    await step("six applications are deployed, load a dump of 500 MB, and store data", async () => {
      await stack.deploy();
      await stack.withEach((site) => site.setUp());
      await check();
    });
    for (const event of chosen(EVENTS, options))
      if (goesOn()) await step(event.title, () => event.play(stack).then(check));
    if (goesOn()) await step("they are destroyed", () => stack.run(["destroy", "--auto-approve"]));
    await keepLogsOfFailure();
  });
}
