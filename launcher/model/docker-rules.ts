/** The rules by which a task behaves as in Docker: its user, and the newest image. */
import { imageOf, LABELS, type TaskInfo, USER_VARIABLE } from "./definition";

/**
 * Gives a definition the user of its image, which is an empty one, unless it names another.
 *
 * The label shows the user to people.
 */
export function withUser(definition: TaskInfo): TaskInfo {
  const { command, labels } = definition;
  const variables = command?.environment?.variables ?? [];
  const own = variables.find(({ name }) => name === USER_VARIABLE);
  const environment = {
    ...command?.environment,
    variables: own === undefined ? [...variables, { name: USER_VARIABLE, value: "" }] : variables,
  };
  const label = { key: LABELS.user, value: own?.value || "image" };
  return {
    ...definition,
    command: { ...command, environment },
    labels: { ...labels, labels: [...(labels?.labels ?? []), label] },
  };
}

/** Makes agents ask the registry for an image with the tag `latest`, or none, until it is pinned. They pull other tags only once. */
export function asksForLatest(definition: TaskInfo): TaskInfo {
  const { container } = definition;
  const mesos = container?.mesos;
  if (mesos === undefined || !/(^|\/)[^/:@]+(:latest)?$/.test(imageOf(definition) ?? "")) return definition;
  const image = { ...mesos.image, cached: false };
  return { ...definition, container: { ...container, mesos: { ...mesos, image } } };
}
