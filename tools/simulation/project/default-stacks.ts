import { readCdktfJson } from "../../stacks/cdktf-json";
import type { SimulatedProject } from "./simulated-project";

/** `projectId` of the app in this repository. */
const OWN_APP = "cdktf-mesos";

/**
 * Chooses the stacks for a command that names none.
 *
 * @param usual the stacks to take if the project has them all; otherwise it is all that the project has
 * @throws Error with the program's output, if the synth fails
 */
export async function defaultStacks(
  project: SimulatedProject,
  usual: readonly string[],
): Promise<readonly string[]> {
  if (readCdktfJson(project.project).projectId === OWN_APP) return usual;
  const { code, output } = await project.cdktf(["synth"]);
  if (code !== 0) throw new Error(`${project.cdktfCommand} synth failed:\n${output}`);
  const all = project.stacks();
  return usual.every((stack) => all.includes(stack)) ? usual : all;
}
