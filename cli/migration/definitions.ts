/** Reads the parts of a definition that all formats share. */
import type { TaskInfo, Variable } from "../../lib/contracts/definition-format";
import type { Deployed } from "../../client/cluster/data-guard";

type Definition = Partial<TaskInfo>;

/** The labels that only earlier formats have. */
export const OLD_LABELS = {
  /** The hash of the uploaded files. */
  uploads: "cdktf-mesos:uploads",
  /** After a pull or a rollback: the declared image, and more tokens. */
  declared: "cdktf-mesos:declared",
} as const;

/** In their label with the `secretsVersion`, this separates the user's own from the hash of a Compose service's values. */
export const VALUES_MARK = "#values:";

/** The value of a label. */
export function labelIn({ labels }: Definition, key: string): string | undefined {
  return labels?.labels?.find((label) => label.key === key)?.value;
}

/** The variables and secrets. */
export function variablesIn({ command }: Definition): readonly Variable[] {
  return command?.environment?.variables ?? [];
}

/** Begins the names of the variables in which formats 1 to 6 had the settings of a container. */
export const SETTING_PREFIX = "CDKTF_MESOS_";

/** Such a setting. */
export function settingIn(
  definition: Definition,
  name: "ARGS" | "FILES" | "MOUNTS" | "UNKEPT_VOLUMES",
): string | undefined {
  return variablesIn(definition).find((variable) => variable.name === SETTING_PREFIX + name)?.value;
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
  const mounts = settingIn(definition, "MOUNTS")?.split("\n") ?? [];
  return [
    ...(definition.container?.volumes ?? []).map(({ container_path: path }) => path),
    ...(definition.container_spec?.mounts ?? []).map(({ path }) => path),
    ...mounts.flatMap((line) => line.split("\t")[3] ?? []),
  ];
}

/** Its secrets and mounts, in the form of a spec. */
export function dataIn(definition: Definition): Deployed {
  const secrets = variablesIn(definition).filter(({ type }) => type === "SECRET");
  return {
    secrets: Object.fromEntries(secrets.map(({ name, secret }) => [name, secret])),
    volumes: definition.container?.volumes?.flatMap(
      ({ container_path: path, host_path: data, sub_path: subPath, mode }) =>
        data === undefined
          ? []
          : { path, folder: data.replace(/\/[^/]*$/, ""), subPath, isReadOnly: mode === "RO" || undefined },
    ),
    container: { mounts: mountedPaths(definition).map((path) => ({ path })) },
  };
}
