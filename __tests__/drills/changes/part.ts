import { join } from "node:path";
import type { Drill } from "../recovery/drill";
import { CHANGES } from "./changes";
import { ChangingShop } from "./changing-shop";
import { unnoticed } from "./customers";
import { makeMachineImage, PACKAGE_HOSTS } from "./machine-image";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { playDrills } from "../recovery/play";

/** It runs twice, and its page needs no other service. */
const VISITED = { service: "payment", port: 80, path: "/health" };

/** Changes of machines, while customers request a page of a service with two replicas. */
export const CHANGED_MACHINES: Part = { drills: CHANGES, play: playChanges };

/** Other things that a run may do. */
export interface ChangesOptions {
  /**
   * Drills to play on that cluster before the changes.
   *
   * @default - none
   */
  readonly before?: readonly Drill[];
  /**
   * Changes the copy of the app that is deployed, which lies in a folder.
   *
   * @default - it stays as it is
   */
  readonly prepare?: (folder: string) => void;
}

/** Deploys a shop, changes its machines, and destroys it. */
export function playChanges(
  options: RunOptions,
  { before = [], prepare }: ChangesOptions = {},
): Promise<Run> {
  const { masters, agents, print } = options;
  return playInLab(options, async (place) => {
    const { lab, standIns, directory, interrupt, outcomes, step } = place;
    const project = await place.startProject();
    prepare?.(project.project);
    const settings = {
      masterCount: String(masters),
      agentCount: String(agents),
      copies: "2",
      taskLogDays: "1",
      // otherwise it would depend on the time of day who reboots a machine
      rebootHours: "off",
    };
    const shop = new ChangingShop(project, settings, print);
    const image = { disk: join(directory, "image") };
    const made = await step("a machine that has booted as a master becomes an image with all programs", () =>
      makeMachineImage(lab, standIns, image.disk),
    );
    if (!made) return;
    lab.setForAll({ image, hostsGone: PACKAGE_HOSTS });
    const title =
      "Sock Shop with two replicas of each service that keeps no data, on machines of that image that can install nothing";
    if (!(await step(title, () => shop.deploy()))) return;
    lab.setForAll({ image });
    await playDrills(before, shop.cluster, place);
    for (const change of chosen(CHANGES, options)) {
      if (interrupt.happened || !allPassed(outcomes)) break;
      await step(change.title, () => unnoticed(shop.cluster, VISITED, () => change.play(shop, lab), print));
    }
    await shop.destroy();
  });
}
