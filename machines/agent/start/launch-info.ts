/**
 * The JSON with which Mesos starts a program in a container, as far as we read or change it.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/include/mesos/slave/containerizer.proto (ContainerLaunchInfo)
 */
export interface LaunchInfo {
  readonly command: Command;
  readonly environment?: Environment;
  /** The folder with the container's files. */
  readonly rootfs?: string;
  readonly working_directory?: string;
  readonly user?: string;
  readonly mounts?: readonly { readonly source?: string; readonly target: string }[];
  readonly bounding_capabilities?: Capabilities;
  readonly effective_capabilities?: Capabilities;
  readonly rlimits?: { readonly rlimits?: readonly object[] };
}

export interface Command {
  /** True by default. */
  readonly shell?: boolean;
  readonly value?: string;
  readonly arguments?: readonly string[];
  readonly environment?: Environment;
}

export interface Environment {
  readonly variables?: readonly Variable[];
}

export interface Variable {
  readonly name: string;
  readonly type?: string;
  readonly value?: string;
  readonly secret?: unknown;
}

export interface Capabilities {
  readonly capabilities?: readonly string[];
}

export function variablesOf({ environment }: { readonly environment?: Environment }): readonly Variable[] {
  return environment?.variables ?? [];
}

/** Of several variables with this name, the last counts. */
export function valueOf(info: LaunchInfo, name: string): string | undefined {
  return variablesOf(info)
    .filter((one) => one.name === name)
    .pop()?.value;
}

export function withVariables(info: LaunchInfo, variables: readonly Variable[]): LaunchInfo {
  return { ...info, environment: { variables } };
}

/** Sets a variable, in place of any other with its name. */
export function withVariable(info: LaunchInfo, name: string, value: string): LaunchInfo {
  const others = variablesOf(info).filter((one) => one.name !== name);
  return withVariables(info, [...others, { name, type: "VALUE", value }]);
}

/** Sets a variable, unless the image or the task has done so. */
export function withDefault(info: LaunchInfo, name: string, value: string): LaunchInfo {
  return variablesOf(info).some((one) => one.name === name) ? info : withVariable(info, name, value);
}
