import type { Lab } from "../../../tools/simulation/lab";
import { within } from "../../../tools/simulation/lab/within";
import type { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { type LabCluster, mustSucceed } from "../lab-cluster";
import type { LabOptions, LabPlace } from "../../../tools/simulation/lab/run-lab";
import { type Drill, DRILLS } from "../recovery";
import type { Listed, RunOptions } from "../part";

/** Steps that build on each other, by their titles. */
export type Steps = Readonly<Record<string, () => Promise<unknown>>>;

/** A drill that needs a lab of its own. */
export interface Upgrade extends Listed {
  /** Prepares the options that its lab must have. */
  readonly prepare?: (options: RunOptions) => Promise<Partial<LabOptions>>;
  readonly start: (place: LabPlace, options: RunOptions) => Promise<Steps>;
}

/** Names, and connections between containers of different machines. */
export const TRAFFIC = DRILLS.find(({ name }) => name === "traffic") as Drill;

/** @throws Error with the output of the command, if it fails */
export async function cdktfMesos(project: SimulatedProject<Lab>, ...args: string[]): Promise<string> {
  const { code, output } = await project.cdktfMesos(args);
  if (code !== 0) throw new Error(`cdktf-mesos ${args.join(" ")} ended with ${code}:\n${output}`);
  return output;
}

/** Asks the router of each agent. */
export async function routeAnswers({ agents }: LabCluster): Promise<void> {
  for (const agent of agents) {
    await within(30, `the router of ${agent.address}`, async () => {
      const answer = await mustSucceed(agent, "curl", "--silent", "--show-error", `http://${agent.address}/`);
      if (answer !== "web answers") throw new Error(`the route must lead to web, got: ${answer}`);
    });
  }
}
