/** Finds the services and jobs that move between stacks. The masters keep them running: see `release-service` of the launcher. */
import { type Change, inputOf, scriptCall } from "./changes";
import type { Declaration } from "./declarations";

/** Another stack of the program that declares a task, from `lib/mesos/cluster/moved-tasks.ts`. */
export function declaredElsewhere(
  name: string,
  teardown: Change,
): { isJob: boolean; stack: string } | undefined {
  const words = scriptCall(teardown, "on-masters")?.environment.TASKS_ELSEWHERE?.split(" ") ?? [];
  const [, kind, stack] = words.find((word) => word.startsWith(`${name}:`))?.split(":") ?? [];
  return stack === undefined ? undefined : { isJob: kind === "job", stack };
}

/** The claims of other stacks on a task. */
export function otherOwners(declaration: Declaration | undefined, teardown: Change | undefined) {
  const owner = teardown && scriptCall(teardown, "on-masters")?.environment.LAUNCHER_OWNER;
  const id = inputOf(teardown?.before ?? teardown?.after).owner;
  const kind = declaration?.isJob ? "job" : "service";
  return (declaration?.owners ?? []).filter(
    (claim) => claim.kind === kind && (id ? claim.id !== id : !owner?.endsWith(`/${claim.stack}`)),
  );
}

/** The reason to list first, if a stack installs a task that another one has had. */
export function arrival(declaration: Declaration | undefined, teardown: Change | undefined): string[] {
  const [former] = otherOwners(declaration, teardown);
  return former === undefined ? [] : [`moves here from the stack ${former.stack}`];
}

/** Whether a plan destroys the whole stack. It then also stops the tasks that no other stack has deployed yet. */
export function isDestroy(changes: readonly Change[]): boolean {
  return changes.some(
    (one) => one.action === "destroy" && scriptCall(one, "on-masters")?.args[0] === "uninstall-launcher",
  );
}
