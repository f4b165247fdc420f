/** Reads the parts of a definition that all formats share. */
import { MOUNTS_VARIABLE, type TaskInfo, type Variable } from "../../lib/contracts/definition-format";

type Definition = Partial<TaskInfo>;

/** The value of a label. */
export function labelIn({ labels }: Definition, key: string): string | undefined {
  return labels?.labels?.find((label) => label.key === key)?.value;
}

/** The variables and secrets. */
export function variablesIn({ command }: Definition): readonly Variable[] {
  return command?.environment?.variables ?? [];
}

/** The value of a variable that is no secret. */
export function variableIn(definition: Definition, name: string): string | undefined {
  return variablesIn(definition).find((variable) => variable.name === name)?.value;
}

/** The name of the image; empty without one. */
export function imageIn({ container }: Definition): string {
  return container?.mesos?.image?.docker?.name ?? "";
}

/** The memory that each replica reserves, in MiB. */
export function memoryIn({ resources = [] }: Definition): number {
  const memory = resources.find(({ name }) => name === "mem");
  return memory?.type === "SCALAR" ? memory.scalar.value : 0;
}

/** The seconds between SIGTERM and SIGKILL. Mesos gives 3 by default. */
export function graceIn({ kill_policy: policy = {} }: Definition): number {
  return ((policy as { grace_period?: { nanoseconds: number } }).grace_period?.nanoseconds ?? 3e9) / 1e9;
}

/** The paths at which a container has volumes, files or a tmpfs. */
export function mountedPaths(definition: Definition): string[] {
  const steps = variableIn(definition, MOUNTS_VARIABLE)?.split("\n") ?? [];
  return [
    ...(definition.container?.volumes ?? []).map(({ container_path: path }) => path),
    ...steps.flatMap((line) => line.split("\t")[3] ?? []),
  ];
}

/** Whether a path is a folder or lies within it. */
export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}
