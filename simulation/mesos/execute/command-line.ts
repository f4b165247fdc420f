import { MESSAGES } from "../messages";
import { TaskInfo, taskFromFlags } from "../task-info";
import { ExitError, UsageError } from "../usage-error";
import { type Flags, loadFlags, usage } from "./flags";

/** Reads files for a mesos-execute, and prints for it. */
export interface Terminal {
  /** Reads a file of its machine; the message of an error is shown. */
  readFile(path: string): string;
  /** Prints to standard output. */
  print(text: string): void;
  /** Prints to standard error. */
  complain(text: string): void;
  /** Logs as the real program does. `source` is the place in its source code. */
  log(level: "I" | "W" | "E", source: string, text: string): void;
}

const CONTAINERIZERS = ["mesos", "docker"];

/** Reads a command line of mesos-execute. Returns its flags and its task, or the exit code if it runs no task. */
export function readCommandLine(
  args: readonly string[],
  terminal: Terminal,
): { readonly flags: Flags; readonly task: TaskInfo } | number {
  try {
    const flags = loadFlags(args, (file) => terminal.readFile(file));
    if (!flags.help) return { flags, task: taskOf(flags) };
    terminal.print(usage());
    return 0;
  } catch (error) {
    if (error instanceof UsageError) terminal.complain(`${error.message}\n\n${usage()}`);
    else if (error instanceof ExitError)
      terminal.log("E", `execute.cpp:${error.line}`, MESSAGES.exit(error.message));
    else throw error;
    return 1;
  }
}

/**
 * Checks that the flags fit together, in the order of the real mesos-execute, and creates the task from them.
 *
 * @throws ExitError with the text of the real mesos-execute
 */
function taskOf(flags: Flags): TaskInfo {
  if (flags.task && flags.task_group !== undefined) refuse(MESSAGES.taskAndGroup);
  if (flags.task) return checkedTask(flags, flags.task);
  const { name, command, docker_image: image, shell = true } = flags;
  if (name === undefined) refuse(MESSAGES.missingName);
  if (shell && command === undefined) refuse(MESSAGES.missingCommand);
  if (image !== undefined && flags.appc_image !== undefined) refuse(MESSAGES.twoImages);
  checkMaster(flags.master ?? "");
  checkResources(flags.resources);
  if (!CONTAINERIZERS.includes(flags.containerizer ?? "mesos"))
    refuse(MESSAGES.badContainerizer(flags.containerizer ?? ""));
  const { env = {}, networks, resources } = flags;
  return taskFromFlags({ name, shell, command, env, image, networks, resources });
}

function checkedTask(flags: Flags, task: TaskInfo): TaskInfo {
  const others = [flags.name, flags.command, flags.env, flags.appc_image, flags.docker_image, flags.volumes];
  if (others.some((other) => other !== undefined)) refuse(MESSAGES.onlyWithoutTask);
  if (flags.networks !== undefined) refuse(MESSAGES.networksWithTask);
  checkMaster(flags.master ?? "");
  return task;
}

/** Accepts an address with a port, or a ZooKeeper URL with a path. */
function checkMaster(master: string): void {
  const isAddress = /^(master@)?[^\s/:,]+:\d+$/.test(master);
  if (!isAddress && !/^zk:\/\/[^\s/]+\/[^\s/]\S*$/.test(master)) refuse(MESSAGES.badMaster(master));
}

/** Accepts numbers, and ranges or sets in brackets. Refuses a bare word. */
function checkResources(resources: string | undefined): void {
  for (const resource of (resources ?? "").split(";").filter((item) => item !== "")) {
    const [name = "", value = ""] = resource.split(":");
    if (!/^(\d+(\.\d+)?|[[{].*[\]}])$/.test(value))
      refuse(MESSAGES.badResources(resources ?? "", name, value));
  }
}

function refuse({ line, text }: { readonly line: number; readonly text: string }): never {
  throw new ExitError(line, text);
}
