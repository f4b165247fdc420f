/** Chooses the programs that stay beside a task, and tells them how it runs. They are in Perl, for its system calls and its small size. */
import type { ContainerStart } from "../../../lib/contracts/container-spec";
import { SIGNALS } from "../../../lib/contracts/signals";
import type { Image } from "./image";
import { type LaunchInfo, variablesOf } from "./launch-info";
import { capabilityNumbers } from "./limits";
import type { User } from "./user";

/** A file system in memory that only the task's executor sees. */
export const TASK_STATE = "/run/cdktf-mesos-task";

/** These reap zombies themselves, and fail or warn unless they are process 1. */
const INITS = /^\/init$|(^|\/)(tini|tini-static|dumb-init|catatonit|s6-svscan|my_init)$/;

const [FIRST_REALTIME, LAST_REALTIME] = [34, 64];

/** A task that is ready to start. */
export interface Task {
  readonly spec: ContainerStart;
  readonly image: Image;
  readonly info: LaunchInfo;
  readonly user: User;
  /** As the image or the definition names it. */
  readonly program: string;
  /** The secret arguments, by their references. */
  readonly words: ReadonlyMap<string, string>;
  /** The number of the signal that stops it. */
  readonly stopSignal: number;
  /** The file `memory.events` of its control group. */
  readonly memoryEvents?: string;
}

/** The number of a signal, from a number or a name like `quit` or `SIGRTMIN+3`; undefined if there is no such signal. */
export function signalNumber(signal: string): number | undefined {
  const name = signal.toUpperCase().replace(/^SIG/, "");
  const [, end, offset = 0] = /^RT(MIN|MAX)([+-]\d+)?$/.exec(name) ?? [];
  const realtime = end && (end === "MIN" ? FIRST_REALTIME : LAST_REALTIME) + Number(offset);
  const named = realtime || SIGNALS.indexOf(name) + 1;
  const number = /^\d+$/.test(signal) ? Number(signal) : named;
  return number >= 1 && number <= LAST_REALTIME ? number : undefined;
}

/** The file that `task-rights.pl` and the command `exec` read: entries `KEY=VALUE`, each ended by NUL. Some keys repeat. */
export function settingsFile(task: Task): string {
  const { spec, image, info, user, words } = task;
  const entries = {
    root: info.rootfs,
    user: spec.user ?? image.user,
    uid: user.uid,
    gid: user.gid,
    groups: user.groups.join(" "),
    capabilities: capabilityNumbers(info).join(" "),
    directory: info.working_directory,
    init: task.spec.init && INITS.test(task.program) ? "none" : task.spec.init,
    seccomp: spec.seccomp,
    check: image.check?.words,
    words: [...words].map(([reference, word]) => `${reference}=${word}`),
    variables: variablesOf(info).map(({ name, value = "" }) => `${name}=${value}`),
  };
  // A NUL in a text of the image would begin an entry of its own.
  return Object.entries(entries)
    .flatMap(([key, values]) => [values ?? []].flat().map((value) => `${key}=${value}`.split("\0")[0]))
    .map((entry) => `${entry}\0`)
    .join("");
}

/**
 * The command that becomes the supervisor of the task.
 *
 * @param own the folder of our programs
 * @param launch the command of Mesos' own program
 */
export function supervisor(task: Task, own: string, launch: readonly string[]): string[] {
  const { spec, user, program, stopSignal, memoryEvents = "/dev/null" } = task;
  const command = [
    ...(spec.seccomp ? ["/usr/bin/perl", `${own}/../../lib/seccomp.pl`] : []),
    // Mesos reduces the rights after it has changed the user. On a machine without all of Linux' rights, such as a container, it then
    // still needs some of root, which this leaves it until then.
    ...(user.uid > 0 ? ["setpriv", "--securebits=+no_setuid_fixup"] : []),
    ...launch,
  ];
  const flags = [spec.mayComplete && "may-complete", spec.dropsOutput && "drop-output"];
  const supervise = (rank: string) => [
    ...[`${own}/supervise-task`, `${stopSignal}`, rank, `${TASK_STATE}/pid`],
    ...[memoryEvents, flags.filter(Boolean).join() || "-"],
  ];
  // The command `run` finds these arguments, and runs them with its own input and output.
  const hold = ["perl", "-e", "sleep", "held"];
  if (spec.init) return [...(spec.isHeld ? [...hold, `${own}/run-attached`] : supervise("own")), ...command];

  // The init of s6-overlay must have the process id 1. It keeps the /proc that is there, with other numbers: health checks with a command
  // enter the task's mounts, but not its process ids.
  const isFirst = program === "/init";
  const unshare = ["unshare", "--mount", "--cgroup", "--ipc"];
  if (spec.isHeld) return [...hold, ...unshare, ...(isFirst ? ["--pid", "--fork"] : []), ...command];
  // For a check with a command, Mesos enters the mounts of the first process. Its own kind of check must find the container there. Ours
  // must find the agent, and enters the container by itself.
  const front = supervise(isFirst ? "first" : "any");
  return [...(spec.healthCheck ? [...front, ...unshare] : [...unshare, ...front]), ...command];
}
