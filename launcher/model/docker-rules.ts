/** The rules by which a task behaves as in Docker: its user, and the newest image. */
import { imageOf, LABELS, type TaskInfo } from "./definition";

/** Adds the label that shows a task's user to people. */
export function withUser(definition: TaskInfo): TaskInfo {
  const { container_spec: spec, labels } = definition;
  const label = { key: LABELS.user, value: spec?.user ?? "image" };
  return { ...definition, labels: { ...labels, labels: [...(labels?.labels ?? []), label] } };
}

/** Makes agents ask the registry for an image with the tag `latest`, or none, until it is pinned. They pull other tags only once. */
export function asksForLatest(definition: TaskInfo): TaskInfo {
  const { container } = definition;
  const mesos = container?.mesos;
  if (mesos === undefined || !/(^|\/)[^/:@]+(:latest)?$/.test(imageOf(definition) ?? "")) return definition;
  const image = { ...mesos.image, cached: false };
  return { ...definition, container: { ...container, mesos: { ...mesos, image } } };
}
