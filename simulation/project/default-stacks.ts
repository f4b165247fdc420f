import { readCdktfJson } from "../../client/stacks/cdktf-json";
import { stageOtherProjects } from "./other-projects";
import type { SimulatedProject } from "./simulated-project";

/** `projectId` of the demo shop in this repository. */
const OWN_APP = "cdktf-mesos";

/**
 * Chooses the stacks for a command that names none.
 *
 * @param usual the stacks to take if the project has them all; otherwise it is all that the project has
 * @throws Error with the program's output, if the synth fails
 */
export function defaultStacks(project: SimulatedProject, usual: readonly string[]): readonly string[] {
  if (readCdktfJson(project.project).projectId === OWN_APP) return usual;
  project.synthesize();
  const all = project.stacks();
  const own = usual.every((stack) => all.includes(stack)) ? usual : all;
  return [...new Set([...stageOtherProjects(project), ...own])];
}
