import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { PROJECT_COPIES } from "../../lib/contracts/context-keys";
import { readCdktfJson } from "../../client/stacks/cdktf-json";
import { readStack, stackFolder } from "../../client/stacks/stack-files";
import { ORIGINAL_PROJECT, type SimulatedProject } from "./simulated-project";
import { changeContext, stageProject } from "./staged-project";

/**
 * Copies the projects whose clusters a synthesized project uses, and synthesizes them with the simulation's context. Their own synths
 * name the real download sources, and may depend on the real state.
 *
 * @returns names of the stacks that the project has from them
 * @throws Error with the program's output, if a synth fails
 */
export function stageOtherProjects(simulated: SimulatedProject): string[] {
  const { project } = simulated;
  const sourceOf = (stack: string) =>
    (readStack(stackFolder(project, stack))["//"] as { copiedFrom?: string } | undefined)?.copiedFrom;
  const stacks = simulated.stacks().filter(sourceOf);
  const copies = [...new Set(stacks.flatMap((stack) => sourceOf(stack) ?? []))].map((source, index) => {
    const copy = path.join(project, ".other-projects", `${index + 1}`);
    stageProject(source, copy, { ...addedContext(project), [ORIGINAL_PROJECT]: source });
    simulated.synthesize(copy);
    return [source, copy] as const;
  });
  if (copies.length > 0)
    changeContext(path.join(project, "cdktf.json"), { [PROJECT_COPIES]: Object.fromEntries(copies) });
  return stacks;
}

function addedContext(copy: string): Record<string, unknown> {
  const { context = {} } = readCdktfJson(copy);
  const { context: own = {} } = readCdktfJson(String(context[ORIGINAL_PROJECT]));
  return Object.fromEntries(
    Object.entries(context).filter(([key, value]) => !isDeepStrictEqual(value, own[key])),
  );
}
