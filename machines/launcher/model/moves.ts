/** Recognises a service or a job that has only moved, to another stack or with its volumes. The work that it has finished still counts. */
import { type TaskInfo, volumeResources, imageOf } from "../../runtime/model/definition";
import { withCommit } from "./commit-variable";

/** Whether two installed definitions differ at most in the agents of their volumes. */
export function isSameWork(old: TaskInfo | undefined, next: TaskInfo | undefined): boolean {
  return old !== undefined && next !== undefined && workOf(old) === workOf(next);
}

/** Whether the agents of their volumes are the only difference. */
export function followsVolume(old: TaskInfo | undefined, next: TaskInfo | undefined): boolean {
  const [from, to] = [old, next].map((one) => volumeResources(one?.resources ?? []).join());
  return from !== to && isSameWork(old, next);
}

/** The image and the values of secrets are those that it has now, and its commit does not count. The resource of a volume is `volume-NAME@AGENT`. */
function workOf(definition: TaskInfo): string {
  const { spec, command } = withCommit(definition);
  const volumes = spec?.volumes?.map((one) => ({ ...one, resource: one.resource.split("@")[0] }));
  return JSON.stringify([{ ...spec, volumes, image: imageOf(definition) }, command], withSortedKeys);
}

function withSortedKeys(_: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
}
