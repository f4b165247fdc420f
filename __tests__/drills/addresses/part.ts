import { hubName } from "../compose/images";
import { APP_IMAGES, taskNameOf } from "../images/app-images";
import { buildImages, type BuiltImage } from "../images/image-layout";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { AddressStack } from "./address-stack";
import { NODE_IMAGE } from "./declared";
import { EVENTS } from "./events";

/** Real programs that look a name up once must follow its service through updates and crashes. */
export const FIXED_ADDRESSES: Part = { drills: EVENTS, play };

const imageOf = (name: string) => APP_IMAGES.find((one) => taskNameOf(one) === name) as BuiltImage;

const IMAGES: readonly BuiltImage[] = [
  imageOf("nginx"),
  { ...imageOf("postgres"), packages: [...imageOf("postgres").packages, "pgbouncer"] },
  // The same layer as in other parts.
  { image: NODE_IMAGE, packages: ["nodejs", "iputils-ping"], files: [], settings: { Cmd: ["node"] } },
];

async function play(options: RunOptions): Promise<Run> {
  const images = await buildImages(IMAGES, options.source, options.print, hubName);
  return playInLab({ ...options, images }, async (place) => {
    const { interrupt, outcomes, step, keepLogsOfFailure } = place;
    const stack = await AddressStack.start(place, options);
    const goesOn = () => allPassed(outcomes) && !interrupt.happened;
    await step("a plain nginx reaches its application", () =>
      stack.deploy().then(() => stack.untilAnswering()),
    );
    for (const event of chosen(EVENTS, options))
      if (goesOn()) await step(event.title, () => event.play(stack).then(() => stack.untilAnswering()));
    if (goesOn()) await step("the destroy leaves no rules and no route", () => stack.destroy());
    await keepLogsOfFailure();
  });
}
