/** Finds stacks that are still deployed, although the program no longer has them. */
import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import { DEFAULT_WORKSPACE, resourceIds, type State } from "../../client/stacks/backend";
import {
  forgetStack,
  hasFiles,
  type KnownStack,
  knownStacks,
  recordFile,
  recordStacks,
} from "../../client/stacks/known-stacks";
import type { ListedStack } from "../../client/stacks/manifest";
import { projectEnvironments, stackFolder } from "../../client/stacks/stack-files";
import { COMMAND } from "../../client/terminal/print";
import { isEnvironment, PRODUCTION } from "../../lib/contracts/environment-format";
import { plural } from "../../lib/contracts/plural";
import { shellWord } from "../../lib/contracts/shell-word";
import { SIMULATED_VARIABLE } from "../../client/terraform/aws-environment";
import { diagnosticsIn } from "../../client/terraform/diagnostics";
import { TerraformFailure } from "../../client/terraform/run-terraform";
import { readStates } from "../../client/terraform/state-store";

/** Such a stack. */
export interface RemovedStack extends ListedStack {
  /** Whether `destroy` can remove it: its files are there, and no stack of the program has any of its resources. */
  readonly canDestroy: boolean;
  /** Lines that name it, and say how to remove it. */
  readonly notice: readonly string[];
}

/** cdktf's name for a local state. */
const STATE_FILE = /^terraform\.(.+)\.tfstate$/;

/**
 * Looks at the stacks that were synthesized in this folder before, and at the state files in it. It forgets those that are empty.
 *
 * @param current the stacks of the program
 */
export async function removedStacks(
  project: string,
  current: readonly ListedStack[],
  signal: AbortSignal,
): Promise<RemovedStack[]> {
  recordStacks(project);
  const known = knownStacks(project);
  const isCurrent = ({ name }: KnownStack) => current.some((one) => one.name === name);
  // a rehearsal must not read a real state
  const isReadable = ({ backend }: KnownStack) =>
    !process.env[SIMULATED_VARIABLE] || backend.type === "local";
  const read = (stack: KnownStack) =>
    readStates({ ...stack, folder: stackFolder(project, stack.name), signal });
  let declared: Promise<State[]> | undefined;
  const readDeclared = async () => {
    const states: State[] = [];
    for (const stack of known.filter(isCurrent).filter(isReadable))
      states.push(...(await read(stack)).values());
    return states;
  };
  // A synth leaves out the stacks of all other environments.
  const { names = [], chosen = PRODUCTION } = projectEnvironments(project) ?? {};
  const isOfOther = ({ name }: KnownStack) => chosen !== PRODUCTION || isEnvironment(names, name);
  const removed: RemovedStack[] = [];
  for (const stack of [...known, ...onlyInFiles(project, known)].filter(
    (one) => !isCurrent(one) && !isOfOther(one) && isReadable(one),
  )) {
    const listed = { name: stack.name, dependencies: stack.dependencies, annotations: [] };
    try {
      const states = [...(await read(stack))].filter(([, state]) => resourceIds(state).length > 0);
      if (states.length === 0) forgetStack(project, stack.name);
      else {
        const found = evaluateRemoval(project, stack.name, states, await (declared ??= readDeclared()));
        if (found.notice.length > 0) removed.push({ ...listed, ...found });
      }
    } catch (error) {
      if (!(error instanceof TerraformFailure) || signal.aborted) throw error;
      removed.push({ ...listed, canDestroy: false, notice: [unreadable(project, stack, error)] });
    }
  }
  return removed;
}

/** Stacks of which only a state file is left. */
function onlyInFiles(project: string, known: readonly KnownStack[]): KnownStack[] {
  return fs.readdirSync(project).flatMap((file) => {
    const name = STATE_FILE.exec(file)?.[1];
    if (name === undefined || known.some((one) => one.name === name)) return [];
    const backend = { type: "local", config: { path: path.resolve(project, file) } };
    return { name, dependencies: [], backend };
  });
}

/**
 * A renamed stack may have kept its state, or a copy of it. A destroy under the old name would then remove live resources.
 *
 * @param declared the states of the program's stacks
 */
function evaluateRemoval(
  project: string,
  name: string,
  states: readonly (readonly [workspace: string, State])[],
  declared: readonly State[],
): Pick<RemovedStack, "canDestroy" | "notice"> {
  const taken = new Set(declared.flatMap(resourceIds));
  const isTakenOver = (state: State) =>
    declared.some(({ lineage }) => lineage === state.lineage) ||
    resourceIds(state).every((id) => taken.has(id));
  const isShared = states.some(
    ([, state]) => isTakenOver(state) || resourceIds(state).some((id) => taken.has(id)),
  );
  const canDestroy = !isShared && hasFiles(stackFolder(project, name));
  const notice = states
    .filter(([, state]) => !isTakenOver(state))
    .map(([workspace, state]) => {
      const variable = workspace === DEFAULT_WORKSPACE ? "" : `TF_WORKSPACE=${shellWord(workspace)} `;
      const destroy = `${variable}npx ${COMMAND} destroy ${shellWord(name)}`;
      const fix = isShared
        ? "Another stack has some of them too; take those out of this state with terraform state rm, and then run"
        : `To remove them, ${canDestroy ? "" : "declare the stack again, and "}run`;
      const resources = plural(resourceIds(state).length, "resource");
      return `WARNING: the stack ${name} is no longer in the program, but its state still has ${resources}, which may cost money. ${fix}: ${destroy}`;
    });
  // a state that has moved to another backend leaves its old file behind
  if (notice.length > 0 && !exists(recordFile(project, name)))
    notice.push(`If they are gone already, delete terraform.${name}.tfstate`);
  return { canDestroy, notice };
}

function unreadable(project: string, { name }: KnownStack, { stackName, run }: TerraformFailure): string {
  const [error] = diagnosticsIn(run.errors).filter(({ isError }) => isError);
  const reason = error?.summary || error?.detail[0] || `exit code ${run.code}`;
  const record = recordFile(project, name);
  const forget = exists(record) ? ` If it is destroyed, delete ${path.relative(project, record)}` : "";
  return `WARNING: the stack ${name} is no longer in the program, and may still be deployed; the state of ${stackName} could not be read (${reason}).${forget}`;
}
