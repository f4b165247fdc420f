import { join } from "node:path";
import { inLab } from "../../../tools/simulation/lab/run-lab";
import { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import type { Drill } from "../cluster/drill";
import { CHANGES } from "./changes";
import { ChangingShop } from "./changing-shop";
import { unnoticed } from "./customers";
import { makeMachineImage, PACKAGE_HOSTS } from "./machine-image";
import { allWell, type Outcome, recorder } from "../outcome";
import { chosen, type Part, type Run, type RunOptions } from "../part";
import { playDrills } from "../cluster/play";

/** It runs twice, and its page needs no other service. */
const VISITED = { service: "payment", port: 80, path: "/health" };

/** Changes of machines, while customers request a page of a service with two copies. */
export const CHANGED_MACHINES: Part = { drills: CHANGES, play: (options) => playChanges(options) };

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
export async function playChanges(
  options: RunOptions,
  { before = [], prepare }: ChangesOptions = {},
): Promise<Run> {
  const { source, masters, agents, print } = options;
  const outcomes: Outcome[] = [];
  const succeeded = await inLab(options, async ({ lab, standIns, directory, interrupt }) => {
    const context = { artifacts: standIns.routes };
    const project = await SimulatedProject.start(lab, { source, directory, context });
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
    const run = recorder(outcomes, print);
    const image = { disk: join(directory, "image") };
    try {
      const made = await run("a machine that has booted as a master becomes an image with all programs", () =>
        makeMachineImage(lab, standIns, image.disk),
      );
      if (!made) return false;
      lab.setForAll({ image, hostsGone: PACKAGE_HOSTS });
      const title =
        "Sock Shop with two copies of each service that keeps no data, on machines of that image that can install nothing";
      if (!(await run(title, () => shop.deploy()))) return false;
      lab.setForAll({ image });
      const watcher = { print, stopped: () => interrupt.happened };
      outcomes.push(...(await playDrills(before, shop.cluster, watcher)));
      for (const change of chosen(CHANGES, options)) {
        if (interrupt.happened || !allWell(outcomes)) break;
        await run(change.title, () => unnoticed(shop.cluster, VISITED, () => change.play(shop, lab), print));
      }
      await shop.destroy();
    } finally {
      await project.close();
    }
    return allWell(outcomes);
  });
  return { succeeded, outcomes };
}
