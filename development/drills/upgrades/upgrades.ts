import { inLab } from "../../../tools/simulation/lab/run-lab";
import { FIRST_RELEASE, SECOND_RELEASE } from "../../package/extract-commit";
import { allWell, type Outcome, recorder } from "../outcome";
import { chosen, type Part, type Run, type RunOptions } from "../part";
import { earlierCloud } from "./earlier-cloud";
import { earlierHosts } from "./earlier-hosts";
import { LAST_WITH_DOCKER } from "./earlier-release";
import { ownDocker } from "./own-docker";
import type { Upgrade } from "./steps";

const DRILLS: readonly Upgrade[] = [
  // the first release had no hosts of your own
  ...[LAST_WITH_DOCKER, SECOND_RELEASE].map((commit): Upgrade => ({
    name: `hosts-of-${commit}`,
    title: `hosts that ${commit} has set up with Docker change in place`,
    start: (place) => earlierHosts(commit, place),
  })),
  {
    name: "own-docker",
    title: "a host's own Docker is the same before a deploy, after it, and after a destroy",
    start: (place, { source }) => ownDocker(source, place),
  },
  ...[SECOND_RELEASE, FIRST_RELEASE].map((commit): Upgrade => ({
    name: `aws-of-${commit}`,
    title: `the machines of a cluster of ${commit} are replaced one by one, and no request fails`,
    start: (place, { print }) => earlierCloud(commit, place, print),
  })),
];

/** Clusters of earlier releases, and hosts with a Docker of their own. Each drill has its own lab, and its own number of machines. */
export const UPGRADES: Part = inOwnLabs(DRILLS);

/** A part that plays each drill in a lab of its own. */
export function inOwnLabs(drills: readonly Upgrade[]): Part {
  return { drills, play: (options) => play(drills, options) };
}

async function play(drills: readonly Upgrade[], options: RunOptions): Promise<Run> {
  const outcomes: Outcome[] = [];
  const run = recorder(outcomes, options.print);
  let succeeded = true;
  let stopped = false;
  for (const { start } of chosen(drills, options)) {
    if (stopped) break;
    const clean = await inLab(options, async (place) => {
      const { project, steps } = await start(place, options);
      try {
        for (const [title, step] of Object.entries(steps)) {
          if (place.interrupt.happened || !(await run(title, step))) break;
        }
      } finally {
        stopped = place.interrupt.happened;
        await project.close();
      }
      return true;
    });
    succeeded &&= clean;
  }
  return { succeeded: succeeded && allWell(outcomes), outcomes };
}
