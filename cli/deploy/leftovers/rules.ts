/** Finds the tasks and volumes that a stack has on a cluster, and that its state does not know, as after a deploy whose state was lost. */
import { posix } from "node:path";
import { provisionerInput } from "../../../client/stacks/template";
import { COMMAND } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { type Claim, isNamesake, statesOf, type VolumeClaim } from "../../../lib/contracts/claims";
import type { Owner } from "../../../lib/contracts/owner";
import { type Change, inputOf, stopsTasks } from "../summary/changes";
import { stoppedBy } from "../summary/tasks";
import { type ClusterMachines, machineName } from "../../../client/cluster/machine-names";

/** The claims of all stacks on a cluster. */
export interface Claims {
  readonly tasks: readonly (readonly [name: string, claim: Claim])[];
  readonly volumes: readonly (VolumeClaim & { readonly host: string })[];
}

/** The claims that Terraform would leave behind. */
export interface Leftovers extends Claims {
  /** The stack, with the id of each of its states that has one of these tasks. */
  readonly owners: readonly Owner[];
  /** The tasks of a stack with the same name and project that may be that of a copied project. */
  readonly doubtful: readonly string[];
}

/** A stack's tasks and volumes on one cluster. */
export interface Belongings {
  /** Its id is empty if the state has none. */
  readonly owner: Owner;
  /** The names of its program's tasks. */
  readonly declared: readonly string[];
  /** The names of its state's tasks, and the ids of its volumes' records. */
  readonly recorded: readonly string[];
  /** The names of the volumes whose data the program keeps. */
  readonly retained: readonly string[];
}

/**
 * @param program the stack's resources on the cluster
 * @param changes those in its plan
 * @returns undefined if the cluster has `forget`
 */
export function belongingsOf(program: readonly Change[], changes: readonly Change[]): Belongings | undefined {
  const tasks = program.find(stopsTasks)?.block;
  const volumes = program.find(({ metadata }) => metadata.removes?.kind === "volume")?.block;
  const owner = provisionerInput(tasks, "remove-task")?.owner;
  if (owner === undefined) return undefined;
  const state = changes.filter(({ before }) => before !== undefined);
  const id = state.find(({ metadata }) => metadata.removes?.kind === "launcher")?.before?.id;
  return {
    owner: { ...owner, id: (id ?? "") as string },
    declared: Object.keys(tasks?.for_each ?? {}),
    recorded: state.flatMap((one) => stoppedBy(one) ?? inputOf(one.before).owner ?? []),
    retained: provisionerInput(volumes, "remove-volume")?.kept ?? [],
  };
}

/** @param stays whether the stack stays, so that its declared tasks are no leftovers */
export function leftoversOf(stack: Belongings, claims: Claims, stays = false): Leftovers {
  const { owner, declared, recorded, retained } = stack;
  const states = statesOf(owner, claims.tasks, declared);
  const own = claims.tasks.filter(([name, { id }]) => {
    const isKnown = recorded.includes(name) && (stays || id === owner.id);
    return states.has(id) && !isKnown && !(stays && declared.includes(name));
  });
  // A task that is moving to another stack keeps running.
  const isMoving = (name: string) =>
    claims.tasks.some(([other, { id, hasLeft }]) => other === name && (hasLeft ? stays : !states.has(id)));
  const doubtful = claims.tasks.flatMap(([name, one]) =>
    isNamesake(owner, one) && !states.has(one.id) ? name : [],
  );
  // Nothing tells an importer's volumes from those of its copy.
  const hasVolumes = doubtful.length === 0 && !owner.isImporter;
  return {
    doubtful,
    owners: [...new Set(own.map(([, { id }]) => id))].map((id) => ({ ...owner, id })),
    tasks: [...new Map(own)].filter(([name]) => !isMoving(name)),
    volumes: claims.volumes
      .filter((one) => hasVolumes && isNamesake(owner, one) && !recorded.includes(one.record))
      .map((one) => (retained.includes(posix.basename(one.folder)) ? { ...one, fate: "keep" } : one)),
  };
}

/**
 * The leftovers that a destroy removes.
 *
 * @param isForced whether the user says that no copy of the program runs on the cluster
 * @throws Error if the stack has no state, and tasks that it declares would go on running
 */
export function leftoversToDestroy(stack: Belongings, claims: Claims, isForced: boolean): Leftovers {
  const { owner, declared } = stack;
  if (owner.id !== "") return leftoversOf(stack, claims);
  const left = leftoversOf(
    isForced ? { ...stack, owner: { ...owner, isImporter: undefined } } : stack,
    claims,
  );
  if (!left.doubtful.some((name) => declared.includes(name))) return left;
  throw new Error(
    `${owner.stack} has no state here, but a stack of that name runs ${printable([...new Set(left.doubtful)].join(", "))}. ` +
      "It may belong to a copy of the project, so nothing was removed. " +
      `If it is this stack, whose state was lost, run: npx ${COMMAND} destroy ${owner.stack} --force-state`,
  );
}

/** The part of a plan that lists them. */
export function leftoverLines(cluster: ClusterMachines, stack: string, { tasks, volumes }: Claims): string[] {
  const lines = [
    ...tasks.map(([name, { kind }]) => `remove  ${kind} ${name}`),
    ...volumes.map(({ folder, host, fate }) =>
      fate === "delete"
        ? `DELETE  volume ${posix.basename(folder)} on ${machineName(cluster, host)}, with its data`
        : `remove  volume ${posix.basename(folder)} on ${machineName(cluster, host)}; its data stays in ${folder}`,
    ),
  ];
  if (lines.length === 0) return [];
  return [
    "",
    `Left on the cluster by a deploy of ${stack} whose state was lost:`,
    ...lines.map((line) => `  ${printable(line)}`),
  ];
}
