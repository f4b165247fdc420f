/** Decides which program a task runs, and where. */
import type { ContainerSpec } from "../../../lib/contracts/container-spec";
import { type Image, ConfigurationError } from "./image";
import { type Command, type LaunchInfo, valueOf } from "./launch-info";

/** The files of a container, by the paths that its task would use. */
export interface Files {
  /** The path without links. */
  resolve(path: string): string;
  exists(path: string): boolean;
  isProgram(path: string): boolean;
}

const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Mesos has put the arguments after the entrypoint, or after the first word of the image's command. Without any, it has kept the command. */
export function withArguments(
  command: Command,
  { argumentCount }: ContainerSpec,
  { entrypointWords }: Image,
): Command {
  if (argumentCount === undefined || entrypointWords === undefined) return command;
  if (argumentCount + entrypointWords === 0)
    throw new ConfigurationError(
      "the image has no ENTRYPOINT; name a program in 'args', or leave 'args' out",
    );
  const all = command.arguments ?? [];
  const argv = all.filter((_, index) => index < entrypointWords || index >= all.length - argumentCount);
  return { ...command, value: argv[0], arguments: argv };
}

/** Mesos enters the folder with all the rights of root, so a link to `/proc/1/root` would lead out of the container. */
export function workingDirectory(
  info: LaunchInfo,
  spec: ContainerSpec,
  files: Pick<Files, "resolve">,
): string {
  // Mesos takes the sandbox if the image names none.
  const ofImage =
    info.working_directory === valueOf(info, "MESOS_SANDBOX") ? undefined : info.working_directory;
  const wanted = spec.workingDirectory ?? ofImage ?? "/";
  const found = files.resolve(wanted);
  if (/^\/(proc\/|dev\/fd(\/|$))/.test(found))
    throw new Error(
      `the working directory must not be in /proc, got '${wanted}'; correct 'workingDirectory'`,
    );
  return found;
}

/** Mesos looks for the program in the working directory first, and takes a folder too. Docker only looks in `PATH`. */
export function foundInPath(info: LaunchInfo, files: Omit<Files, "resolve">): Command {
  const { command, working_directory: directory = "/" } = info;
  const { shell = true, value = "" } = command;
  const name = shell ? "sh" : value;
  if (name.includes("/") || !files.exists(`${directory}/${name}`)) return command;
  const found = (valueOf(info, "PATH") ?? DEFAULT_PATH)
    .split(":")
    .map((folder) => `${folder.startsWith("/") ? folder : `${directory}/${folder}`}/${name}`)
    .find((path) => files.isProgram(path));
  if (found === undefined) return command;
  return {
    ...command,
    shell: false,
    value: found,
    arguments: shell ? ["sh", "-c", value] : command.arguments,
  };
}
