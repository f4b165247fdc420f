import { type Label, LABELS, type TaskInfo } from "../../../lib/contracts/definition-format";

export { parsed as parseJson } from "../../../lib/contracts/attempt";
export * from "../../protocol/lifecycle-format";
export * from "../../../lib/contracts/definition-format";

export function labelIn(
  labels: readonly Partial<Label>[] | undefined,
  name: keyof typeof LABELS,
): string | undefined {
  return valueIn(labels, LABELS[name]);
}

export function valueIn(labels: readonly Partial<Label>[] | undefined, key: string): string | undefined {
  return labels?.find((label) => label.key === key)?.value;
}

export function labelOf(definition: TaskInfo | undefined, name: keyof typeof LABELS): string | undefined {
  return labelIn(definition?.labels?.labels, name);
}

export function imageOf(definition: TaskInfo | undefined): string | undefined {
  return definition?.container?.mesos?.image?.docker?.name;
}

/** The names of the resources for the volumes of a task. Only the agent with a volume offers its resource. */
export function volumeResources(resources: TaskInfo["resources"]): string[] {
  return resources.map(({ name }) => name).filter((name) => name.startsWith("volume-"));
}

/** Whether AWS keeps secrets of a definition, whose values must be fetched before each start. */
export function hasStoredSecrets({ command }: TaskInfo): boolean {
  return command?.environment?.variables?.some(({ secret }) => secret?.type === "REFERENCE") ?? false;
}
