import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { readStateFile, resourceIds } from "../../client/stacks/backend";
import { PRODUCTION, isEnvironment } from "../../lib/contracts/environment-format";
import { environmentsIn } from "../../client/stacks/environments";
import { hasFiles, knownStacks } from "../../client/stacks/known-stacks";
import { readManifest } from "../../client/stacks/manifest";
import { stackFolder, projectEnvironments } from "../../client/stacks/stack-files";

/**
 * The stacks to destroy at the end of a simulation. With `--keep`, the user may have added, renamed or removed some.
 *
 * @param project folder of the copy, which has all states in files
 * @param first the stacks that were deployed at the start
 */
export function stacksToDestroy(project: string, first: readonly string[]): readonly string[] {
  const declared = declaredStacks(project) ?? first;
  const idsOf = (name: string) => {
    const state = readStateFile(path.join(project, `terraform.${name}.tfstate`));
    return state === undefined ? [] : resourceIds(state);
  };
  const taken = new Set(declared.flatMap(idsOf));
  // destroy refuses the name of any other stack that has left the program, and then destroys nothing
  const removed = knownStacks(project)
    .filter(
      ({ name, backend }) =>
        backend.type === "local" && (hasFiles(stackFolder(project, name)) || isOther(project, name)),
    )
    .map(({ name }) => name)
    .filter((name) => !idsOf(name).some((id) => taken.has(id)));
  const deployed = [...declared, ...removed].filter((name) => idsOf(name).length > 0);
  return [...new Set([...first.filter((name) => [...declared, ...deployed].includes(name)), ...deployed])];
}

/** Splits stacks into the commands that destroy them. Each works on one environment, and production comes last. */
export function destroyRuns(
  project: string,
  stacks: readonly string[],
): { stacks: readonly string[]; needsSynth: boolean }[] {
  const environmentOf = (name: string) =>
    environmentsIn(stackFolder(project, name))?.chosen ?? (isOther(project, name) ? name : PRODUCTION);
  const { [PRODUCTION]: own, ...others } = Object.groupBy(stacks, environmentOf);
  const runs = [...Object.values(others), own].filter((one) => one !== undefined);
  const needsSynth = new Set([...stacks, ...(declaredStacks(project) ?? [])].map(environmentOf)).size > 1;
  return runs.map((one) => ({ stacks: one, needsSynth }));
}

/** Whether a stack has the name of an environment. cdktf deletes its folder when it synthesizes another one. */
function isOther(project: string, name: string): boolean {
  return isEnvironment(projectEnvironments(project)?.names ?? [], name);
}

/** The stacks of the last synth; undefined if it has failed. */
function declaredStacks(project: string): string[] | undefined {
  return attempt(() => readManifest(project).map(({ name }) => name));
}
