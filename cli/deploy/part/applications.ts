/** A deploy of an application also removes the services and jobs that have left it. */
import { type Change, triggersOf } from "../summary/changes";
import type { DeclarationsByCluster } from "../summary/declarations";
import type { Job, Leaving, Tasks } from "../summary/tasks";

/** The part of a plan's removals that belongs to some applications. */
export interface Removals {
  readonly leaving: readonly Leaving[];
  /** Addresses of resources that have left the code. They run nothing, but a task that returns would not start if they stayed. */
  readonly orphans: readonly string[];
}

/** Each resource of a service, a job, an upload or an image has one of these triggers. */
const TRIGGERS = ["generation", "version", "settled", "image"];

/** @param responses after a failed deploy, only the masters may know the application of a task that has left the code */
export function removalsOf(
  applications: readonly string[],
  changes: readonly Change[],
  tasks: Tasks,
  responses: DeclarationsByCluster,
): Removals {
  const isNamed = ({ spec }: Pick<Leaving, "spec">) => applications.includes(spec?.application ?? "");
  const leaving = tasks.leaving.filter((one) =>
    isNamed(responses.get(one.teardown.cluster)?.get(one.name) ?? one),
  );
  const own = tasks.all.filter(isNamed);
  const others = tasks.all.filter((task) => !own.includes(task));
  const isOwn = (orphan: Change): boolean => {
    const lead = closeness(orphan, own) - closeness(orphan, others);
    return lead > 0 || (lead === 0 && leaving.length > 0);
  };
  const orphans = changes
    .filter((one) => one.block === undefined && TRIGGERS.some((name) => name in triggersOf(one)[0]))
    .filter(isOwn);
  return { leaving, orphans: orphans.map(({ address }) => address) };
}

/** The state has only the id of a resource. This is the length of the longest scope of these tasks with which that id begins. */
function closeness({ name }: Change, tasks: readonly Job[]): number {
  const scopes = tasks.map(({ resource }) =>
    resource.name
      .replace(/[^/]+\/Resource$/, "")
      .replaceAll("/", "_")
      .replace(/[^\w-]/g, ""),
  );
  return Math.max(0, ...scopes.filter((scope) => name.startsWith(scope)).map(({ length }) => length));
}
