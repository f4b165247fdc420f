import type { Lab } from "../../../tools/simulation/lab";
import { within } from "../../../tools/simulation/lab/within";
import type { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import type { Drill } from "../harness";
import { type LabCluster, mustSucceed } from "../lab-cluster";
import { CHECKS } from "../recovery/checks";

/** Plays the drill `traffic`: names, and connections between containers of different machines. */
export function tasksConnect(cluster: LabCluster): Promise<unknown> {
  const traffic = CHECKS.find(({ name }) => name === "traffic") as Drill<LabCluster>;
  return traffic.play(cluster, () => undefined);
}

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
