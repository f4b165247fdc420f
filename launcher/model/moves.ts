/** Recognises a service or a job that has only moved, to another stack or with its volumes. The work that it has finished still counts. */
import { LABELS, type TaskInfo, volumeResources } from "./definition";

/** These hold hashes of the whole definition. */
const HASH_LABELS: readonly string[] = [LABELS.definition, LABELS.declared];

/** Whether two installed definitions differ at most in the agents of their volumes. */
export function isSameWork(old: TaskInfo | undefined, next: TaskInfo | undefined): boolean {
  return old !== undefined && next !== undefined && workOf(old) === workOf(next);
}

/** Whether the agents of their volumes are the only difference. */
export function followsVolume(old: TaskInfo | undefined, next: TaskInfo | undefined): boolean {
  const [from, to] = [old, next].map((one) => volumeResources(one?.resources ?? []).join());
  return from !== to && isSameWork(old, next);
}

function workOf({ resources = [], labels, ...rest }: TaskInfo): string {
  // The resource of a volume is `volume-NAME@AGENT`, also in a label.
  const withoutAgents = (text: string): string => text.replace(/\b(volume-[^@ ]+)@\S+/g, "$1");
  const work = {
    ...rest,
    task_id: undefined,
    resources: resources.flatMap((one) =>
      one.name === "spread" ? [] : { ...one, name: withoutAgents(one.name) },
    ),
    labels: labels?.labels
      .flatMap(({ key, value }) => (HASH_LABELS.includes(key) ? [] : `${key}=${withoutAgents(value)}`))
      .sort(),
  };
  return JSON.stringify(work, withSortedKeys);
}

function withSortedKeys(_: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
}
