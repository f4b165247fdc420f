import { onInterrupt } from "../../../tools/terminal/interrupt";
import { FIRST_RELEASE, SECOND_RELEASE } from "../../../development/package/extract-commit";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { earlierCloud } from "./earlier-cloud";
import { earlierHosts } from "./earlier-hosts";
import { LAST_WITH_DOCKER } from "./earlier-release";
import { liveFirewall } from "./live-firewall";
import { newProperties } from "./new-properties";
import { ownDocker } from "./own-docker";
import { pollingAgents } from "./polling-agents";
import { scaledGroup } from "./scaled-group";
import type { Upgrade } from "./steps";

const DRILLS: readonly Upgrade[] = [
  // the first release had no hosts of your own
  ...[LAST_WITH_DOCKER, SECOND_RELEASE].map((commit): Upgrade => ({
    name: `hosts-of-${commit}`,
    title: `hosts that ${commit} has set up with Docker change in place`,
    start: (place) => earlierHosts(commit, place),
  })),
  {
    name: "new-properties",
    title: "tasks keep running while their hosts are renewed for properties that old agents would ignore",
    start: newProperties,
  },
  {
    name: "live-firewall",
    title: "a deploy corrects the firewall of live hosts, and their tasks keep running",
    start: liveFirewall,
  },
  {
    name: "polling-agents",
    title: "protected tasks keep running while their agents change to the feed, and get fixed addresses",
    start: pollingAgents,
  },
  {
    name: "scaled-group",
    title: "a group that AWS scales keeps its machine, and those of the old and the new template join",
    start: scaledGroup,
  },
  {
    name: "own-docker",
    title: "a host's own Docker is the same before a deploy, after it, and after a destroy",
    start: ownDocker,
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
  const runs: Run[] = [];
  // also one that comes while a lab starts or closes
  const interrupt = onInterrupt();
  for (const { prepare, start } of chosen(drills, options)) {
    if (interrupt.happened) break;
    const run = await playInLab({ ...options, ...(await prepare?.(options)) }, async (place) => {
      for (const [title, act] of Object.entries(await start(place, options))) {
        if (place.interrupt.happened || !(await place.step(title, act))) break;
      }
      await place.keepLogsOfFailure();
    });
    runs.push(run);
  }
  interrupt.stop();
  return { succeeded: runs.every((run) => run.succeeded), outcomes: runs.flatMap((run) => run.outcomes) };
}
