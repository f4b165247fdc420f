/** Finds the services and jobs that move between stacks. The masters keep them running: see `remove-task` of the launcher. */
import type { TaskElsewhere } from "../../../lib/contracts/resource-metadata";
import { type Change, inputOf, triggersOf } from "./changes";
import type { Declaration } from "./declarations";

/** Another stack of the program that declares a task, from `lib/deployment/teardown.ts`. */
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
 * The resources of a task whose construct has left the stack.
 *
 * @param recorded the one with its spec. The others of a job have the id of that one as their `version`
 */
export function formerResources(changes: readonly Change[], recorded: Change | undefined): Change[] {
  const gone = changes.filter((one) => one.block === undefined && one.action === "destroy");
  return gone.filter(
    (one) => one === recorded || (recorded && triggersOf(one)[0].version === recorded.before?.id),
  );
}
