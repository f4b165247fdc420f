/** `--migrate-state`. Terraform's own `init -force-copy` would overwrite whatever is at the new place, in all workspaces. */
import * as fs from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  type Backend,
  backendOf,
  DEFAULT_WORKSPACE,
  IMPLICIT_BACKEND,
  resourceIds,
  type State,
  statePlace,
} from "../../client/stacks/backend";
import { dataFolder, recordedBackend } from "../../client/stacks/data-folder";
import { readStack, readStacksAround } from "../../client/stacks/stack-files";
import { plural } from "../../lib/contracts/plural";
import { progress } from "../../client/terminal/print";
import { terraformIn } from "../../client/terraform/provide-terraform";
import { readStates, StateStore } from "../../client/terraform/state-store";
import type { StackRunner } from "../../client/terraform/stack-runner";

/** A state that is to be copied, and the one that it replaces. */
interface Copy {
  readonly workspace: string;
  readonly old: State;
  readonly there?: State;
}

/**
 * Moves the states of stacks to their changed backends. It checks all before it copies any, and never changes the old ones.
 *
 * @param mayWrite if false, a stack whose states would be copied keeps its former backend
 * @returns the names of the stacks that have kept it
 * @throws Error with the fix, if another state is at a new place, or another stack has the same place
 */
export async function moveStates(
  runners: readonly StackRunner[],
  mayWrite: boolean,
  signal: AbortSignal,
): Promise<string[]> {
  using stores = new DisposableStack();
  const moves = [];
  for (const runner of runners) {
    const { name, folder } = runner;
    if (!(await runner.hasNewBackend(signal))) {
      progress(`${name}: no change of the backend is known in this folder, so no state is moved`);
      continue;
    }
    // read again, because a rehearsal changes the backend when Terraform starts
    const template = readStack(folder);
    const [backend, encryption] = [backendOf(template), template.terraform?.encryption];
    const former = recordedBackend(dataFolder(folder)) ?? IMPLICIT_BACKEND;
    if (backend.type === "cloud" || former.type === "cloud")
      throw onlyByHand(folder, "HCP Terraform", "init");
    const store = stores.use(new StateStore({ folder, backend, encryption, signal }));
    const old = await readStates({ folder, backend: former, encryption, isFormer: true, signal });
    for (const workspace of old.size > 0 ? old.keys() : [DEFAULT_WORKSPACE])
      refuseSharedPlace(folder, backend, workspace);
    moves.push({ name, folder, store, copies: await copiesFor(folder, old, store) });
  }
  const unmoved = moves.filter(({ copies }) => !mayWrite && copies.length > 0);
  for (const move of moves) if (!unmoved.includes(move)) await carryOut(move.folder, move.store, move.copies);
  return unmoved.map(({ name }) => name);
}

/** The other stack counts even if it has no state yet, or is not chosen: its next deploy would destroy this one's resources. */
function refuseSharedPlace(folder: string, backend: Backend, workspace: string): void {
  const place = statePlace(folder, backend, workspace);
  for (const [other, template] of readStacksAround(folder)) {
    const itsPlace = statePlace(path.join(folder, "..", other), backendOf(template), workspace);
    if (other === path.basename(folder) || !isDeepStrictEqual(place, itsPlace)) continue;
    throw new Error(
      `${stateName(folder, workspace)} and ${other} would keep their states in the same place, so no state was moved; ` +
        "give each stack its own place in its backend, such as another path or key",
    );
  }
}

async function copiesFor(
  folder: string,
  states: ReadonlyMap<string, State>,
  store: StateStore,
): Promise<Copy[]> {
  const found = await store.read();
  const all = [...states].map(([workspace, old]) => ({ workspace, old, there: found.get(workspace) }));
  const conflict = all.find(({ old, there }) => stateMove(old, there) === "conflict");
  if (conflict?.there !== undefined) {
    throw new Error(
      [
        `${stateName(folder, conflict.workspace)}: the new backend has another state already, so no state was moved`,
        `  old place: ${described(conflict.old)}`,
        `  new place: ${described(conflict.there)}`,
        "To keep both, undo the change of the backend, or choose a place that is free.",
        "To work with the state at the new place, and no longer with the resources in the old one, run:",
        `  ${terraformIn(folder)} init -reconfigure`,
      ].join("\n"),
    );
  }
  const copies = all.filter(({ old, there }) => stateMove(old, there) === "copy");
  if (copies.some(({ workspace }) => workspace !== DEFAULT_WORKSPACE) && !(await store.workspaces()))
    throw onlyByHand(folder, "a backend without workspaces", "init -migrate-state");
  return copies;
}

async function carryOut(folder: string, store: StateStore, copies: readonly Copy[]): Promise<void> {
  for (const { workspace, old, there } of copies) {
    const name = stateName(folder, workspace);
    // two copies of one state may both have been deployed, and the lower serial may list resources of its own
    if (there !== undefined && resourceIds(there).length > 0) {
      const backup = path.join(folder, `replaced-${workspace}-${there.serial}.tfstate.backup`);
      fs.writeFileSync(backup, JSON.stringify(there, undefined, 2), { mode: 0o600 });
      progress(`${name}: saved the older state of the new backend in ${path.relative(".", backup)}`);
    }
    await store.write(workspace, old, there === undefined);
    progress(`${name}: copied the state to the new backend`);
  }
  if (copies.length === 0)
    progress(
      `${path.basename(folder)}: using the new backend as it is, because the old one has nothing newer`,
    );
  await store.select();
}

function onlyByHand(folder: string, reason: string, command: string): Error {
  return new Error(
    `${path.basename(folder)}: --migrate-state does not work with ${reason}; run this, and answer its questions: ${terraformIn(folder)} ${command}`,
  );
}

function stateName(folder: string, workspace: string): string {
  return `${path.basename(folder)}${workspace === DEFAULT_WORKSPACE ? "" : ` (workspace ${workspace})`}`;
}

function described(state: State): string {
  return `${plural(resourceIds(state).length, "resource")}, lineage ${state.lineage}, serial ${state.serial}`;
}

/**
 * How a state gets to a new backend:
 *
 * - `copy`: nothing is there, or an older version
 * - `keep`: the state that is there stays, because it is the same or newer, or because there is nothing to copy
 * - `conflict`: another state is there
 */
type StateMove = "copy" | "keep" | "conflict";

/** Decides this for a state, and the one that is at the new place. */
export function stateMove(old: State, there: State | undefined): StateMove {
  const isSameLineage = there?.lineage === old.lineage;
  // an empty state that is newer records a destroy
  if (isSameLineage && there.serial > old.serial) return "keep";
  if (isEmpty(old) && !isSameLineage) return "keep";
  if (there === undefined || isEmpty(there)) return "copy";
  if (isDeepStrictEqual([old.resources, old.outputs], [there.resources, there.outputs])) return "keep";
  return isSameLineage && there.serial < old.serial ? "copy" : "conflict";
}

function isEmpty({ resources, outputs = {} }: State): boolean {
  return resources.length === 0 && Object.keys(outputs).length === 0;
}
