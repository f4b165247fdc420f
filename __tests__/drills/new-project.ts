import * as fs from "node:fs";
import * as path from "node:path";
import { ORIGINAL_PROJECT, type SimulatedProject } from "../../simulation/project/simulated-project";
import { readCdktfJson } from "../../client/stacks/cdktf-json";
import { changeContext } from "./edit-project";
import { npmAssignments } from "./npm-settings";
import type { Shell } from "./rented/shell";

/**
 * Runs `new` in the lab's copy of the clone, and returns its output. The new project then takes the copy's place, as only that folder can
 * be deployed.
 */
export async function newProject(
  { project }: SimulatedProject,
  type: Shell,
  name: string,
  options: string,
  command = "cdktf-mesos",
): Promise<string> {
  const { context = {} } = readCdktfJson(project);
  const output = await type(`${npmAssignments()} ${command} new ../${name} ${options}`);
  fs.rmSync(project, { recursive: true });
  fs.renameSync(path.join(project, "..", name), project);
  // It needs the lab's sources of programs and images, but its paths start at its own folder.
  changeContext({ project }, { ...context, [ORIGINAL_PROJECT]: undefined });
  return output;
}
