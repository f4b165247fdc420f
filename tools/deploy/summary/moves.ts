/** Finds the services and jobs that move between stacks. The masters keep them running: see `release-service` of the launcher. */
import type { TaskElsewhere } from "../../../lib/contracts/resource-metadata";
import { type Change, inputOf, triggersOf } from "./changes";
import type { Declaration } from "./declarations";

/** Another stack of the program that declares a task, from `lib/mesos/workloads/deployment/moved-tasks.ts`. */
export function declaredElsewhere(
  name: string,
  { metadata: { removes } }: Change,
): TaskElsewhere | undefined {
  return removes?.kind === "tasks" ? removes.elsewhere.find((one) => one.name === name) : undefined;
}

/** The claims of other stacks on a task. */
export function otherOwners(declaration: Declaration | undefined, teardown: Change | undefined) {
  const removes = teardown?.metadata.removes;
  const stack = removes?.kind === "tasks" ? removes.stack : undefined;
  const id = inputOf(teardown?.before ?? teardown?.after).owner;
  const kind = declaration?.isJob ? "job" : "service";
  return (declaration?.owners ?? []).filter(
    (claim) => claim.kind === kind && (id ? claim.id !== id : claim.stack !== stack),
  );
}

/** The reason to list first, if a stack installs a task that another one has had. */
export function arrival(declaration: Declaration | undefined, teardown: Change | undefined): string[] {
  const [former] = otherOwners(declaration, teardown);
  return former === undefined ? [] : [`moves here from the stack ${former.stack}`];
}

/** Whether a plan destroys the whole stack. It then also stops the tasks that no other stack has deployed yet. */
export function isDestroy(changes: readonly Change[]): boolean {
  return changes.some((one) => one.action === "destroy" && one.metadata.removes?.kind === "launcher");
}

/** The stack that a task has left, if no other has taken it over. */
export function leftBy({ owners = [] }: Declaration): string | undefined {
  return owners.every(({ hasLeft }) => hasLeft) ? owners[0]?.stack : undefined;
}

/**
 * The resources of a task whose construct has left the stack. The state does not have their task's name, so this goes by their ids.
 *
 * @param isOnly whether no other task of its kind leaves
 */
export function formerResources(
  changes: readonly Change[],
  { name, isJob, isOnly }: { readonly name: string; readonly isJob: boolean; readonly isOnly: boolean },
): Change[] {
  const plain = (text: string) => text.toLowerCase().replace(/[^a-z0-9]/g, "");
  const gone = changes.filter((one) => one.block === undefined && one.action === "destroy");
  const installers = gone.filter((one) => {
    const [before] = triggersOf(one);
    const isNamed = plain(one.name.replace(/_[0-9A-F]{8}$/, "")).endsWith(plain(name));
    return "repair" in before && (isJob ? "version" : "definition") in before && (isOnly || isNamed);
  });
  if (!isJob) return installers;
  const versions = new Set<unknown>(installers.map((one) => triggersOf(one)[0].version));
  return gone.filter((one) => versions.has(triggersOf(one)[0].version ?? one.before?.id));
}
