import { keepAllLogs } from "../../../tools/simulation/lab/machine-logs";
import { inLab } from "../../../tools/simulation/lab/run-lab";
import { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { buildImages } from "../images/image-layout";
import { allWell, type Outcome, recorder } from "../outcome";
import { chosen, type Part, type Run, type RunOptions } from "../part";
import { POSTGRES } from "./declared";
import { EVENTS } from "./events";
import { VolumeStack } from "./volume-stack";

/** Events that the data on EBS disks must survive, while a client inserts rows into PostgreSQL. */
export const KEPT_DATA: Part = { drills: EVENTS, play };

async function play(options: RunOptions): Promise<Run> {
  const { source, masters, print } = options;
  const events = chosen(EVENTS, options).filter((event) => (event.masters ?? 1) <= masters);
  const images = await buildImages([POSTGRES], source, print);
  const outcomes: Outcome[] = [];
  const run = recorder(outcomes, print);
  const succeeded = await inLab({ ...options, images }, async ({ lab, standIns, directory, interrupt }) => {
    const context = { artifacts: standIns.routes };
    const project = await SimulatedProject.start(lab, { source, directory, context });
    const stack = new VolumeStack(project, { ...options, ...context, directory });
    const goesOn = () => allWell(outcomes) && !interrupt.happened;
    try {
      const title = "a cluster runs PostgreSQL on a disk, and a writer of numbered lines on another";
      await run(title, () => stack.deploy().then(() => stack.check()));
      for (const event of events)
        if (goesOn()) await run(event.title, () => event.play(stack).then(() => stack.check()));
      if (goesOn()) await run("a destroy leaves only the snapshots that it lists", () => stack.destroy());
      if (!allWell(outcomes)) await keepAllLogs(lab, source, print);
    } finally {
      await stack.client.stop();
      await project.close();
    }
    return allWell(outcomes);
  });
  return { succeeded, outcomes };
}
