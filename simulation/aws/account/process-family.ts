import * as fs from "node:fs";
import { attempt } from "../../../lib/contracts/attempt";

/** Environment variable that marks a command. All its processes inherit it, as they would inherit a control group. */
export const FAMILY_VARIABLE = "REHEARSAL_COMMAND";

const MARK = new RegExp(`(?:^|\\0)${FAMILY_VARIABLE}=([^\\0]*)`);

/** A command that runs in a PID namespace. */
export interface Command {
  /** Host id of the process that entered the namespace for it, and leads its session. */
  readonly entering: number;
  /** Value of `FAMILY_VARIABLE` it was started with. */
  readonly mark: string;
  /** Host id of the namespace's first process, which adopts those whose parent has ended. */
  readonly adopter: number;
}

/**
 * Host ids of the running processes that a command consists of, without the one that entered the namespace.
 *
 * Looks only at processes below these two, because searching all of the host takes a hundred times as long.
 */
export function familyOf(command: Command): number[] {
  const family = lookForFamily(command);
  // the kernel may leave out a child in the moment in which another one ends
  return family.length > 0 ? family : lookForFamily(command);
}

function lookForFamily({ entering, mark, adopter }: Command): number[] {
  const own = descendantsOf(childrenOf(entering));
  // afterwards, because a process may be adopted meanwhile
  const adopted = childrenOf(adopter).filter(
    // one whose environment is empty, or cannot be read while it executes another program, is recognised by its session
    (pid) => sessionOf(pid) === entering || markOf(pid) === mark,
  );
  return [...new Set([...own, ...descendantsOf(adopted)])].filter(isRunning);
}

/** These processes and all below them. */
export function descendantsOf(pids: readonly number[]): number[] {
  return pids.flatMap((pid) => [pid, ...descendantsOf(childrenOf(pid))]);
}

/** Whether a process exists, and is no zombie. */
export function isRunning(pid: number): boolean {
  return (statFields(pid)[0] ?? "Z") !== "Z";
}

/**
 * Sends a signal to a process that may have ended already.
 *
 * @returns whether it still existed
 */
export function signalProcess(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
    throw error;
  }
}

/** The id of a process in its own PID namespace. Undefined when it is gone. */
export function innerPidOf(pid: number): number | undefined {
  const status = processFile(pid, "status");
  return status === "" ? undefined : Number(/^NSpid:.*\s(\d+)$/m.exec(status)?.[1]);
}

/** The nearest descendant of a process that is the first process of a PID namespace. Undefined while there is none. */
export function firstProcessBelow(pid: number): number | undefined {
  let generation = childrenOf(pid);
  while (generation.length > 0) {
    const first = generation.find((child) => innerPidOf(child) === 1);
    if (first !== undefined) return first;
    generation = generation.flatMap(childrenOf);
  }
  return undefined;
}

/** The processes that a process has started, from any of its threads, or none when it is gone. */
export function childrenOf(pid: number): number[] {
  const threads = attempt(() => fs.readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads
    .flatMap((thread) => processFile(pid, `task/${thread}/children`).match(/\d+/g) ?? [])
    .map(Number);
}

/** The command line of a process, its arguments separated by NUL; empty when it is gone. */
export function commandLineOf(pid: number): string {
  return processFile(pid, "cmdline");
}

/** The fields of `/proc/PID/stat` from the third on, which is the state; none if the process has ended. */
export function statFields(pid: number): string[] {
  // the name before the last parenthesis may hold anything
  return (
    processFile(pid, "stat")
      .replace(/^.*\) /s, "")
      .match(/\S+/g) ?? []
  );
}

function sessionOf(pid: number): number {
  return Number(statFields(pid)[3]);
}

function markOf(pid: number): string | undefined {
  return MARK.exec(processFile(pid, "environ"))?.[1];
}

/** A file of a process in /proc; empty if that process has ended, or belongs to another user. */
export function processFile(pid: number, file: string): string {
  return attempt(() => fs.readFileSync(`/proc/${pid}/${file}`, "utf8")) ?? "";
}

/** Interval at which a command is checked for a resume after a stop, in milliseconds. */
const RESUME_POLL_MS = 500;

/** Wakes `nsenter` when its command has gone on or ended. It stops with the command, and would never notice either. */
export function followResumes(entering: number, ended: Promise<unknown>): void {
  const timer = setInterval(() => {
    if (isStopped(entering) && !childrenOf(entering).some(isStopped)) signalProcess(entering, "SIGCONT");
  }, RESUME_POLL_MS).unref();
  const end = () => clearInterval(timer);
  ended.then(end, end);
}

/** Whether a process has a session of its own. */
export function leadsSession(pid: number): boolean {
  return sessionOf(pid) === pid;
}

/** Whether a signal has stopped a process. */
export function isStopped(pid: number): boolean {
  return statFields(pid)[0] === "T";
}
