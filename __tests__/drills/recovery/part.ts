import { runLab } from "../../../tools/simulation/lab/run-lab";
import { plural } from "../../../tools/terminal/plural";
import { DRILLS } from ".";
import { LabCluster } from "../lab-cluster";
import { allPassed, type Outcome, recorder } from "../outcome";
import { chosen, type Part, type Run, type RunOptions } from "../part";
import { playDrills } from "./play";

const STACKS = ["mesos", "sock-shop"];

/** Drills on a deployed cluster. */
export const DEPLOYED_CLUSTER: Part = { drills: DRILLS, play };

/** Deploys both stacks and leaves them up until an interrupt. */
export function keepCluster(options: Omit<RunOptions, "only">): Promise<boolean> {
  return runLab({ ...options, stacks: STACKS, keep: true });
}

/** Deploys both stacks onto machines that boot, plays the drills, and destroys the stacks. */
async function play(options: RunOptions): Promise<Run> {
  const { masters, agents, print } = options;
  const outcomes: Outcome[] = [];
  const succeeded = await runLab({
    ...options,
    stacks: STACKS,
    keep: false,
    whileUp: async (lab, seconds, interrupt, { project, settings }) => {
      const title = `${plural(masters, "master")}, ${plural(agents, "agent")} and all of Sock Shop, from nothing`;
      outcomes.push({ title, seconds, failure: undefined });

      const cluster = new LabCluster(lab);
      cluster.project = project;
      cluster.deployEnv = settings;
      await cluster.remember();
      await playDrills(chosen(DRILLS, options), cluster, { step: recorder(outcomes, print), interrupt });
      return allPassed(outcomes);
    },
  });
  return { succeeded, outcomes };
}
