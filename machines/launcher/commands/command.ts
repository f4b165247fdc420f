import { isName } from "../../runtime/model/ids";
import { serviceLock } from "../../runtime/model/paths";
import type { View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";

/** An entry point in `bin`. Scripts on the masters, and people, call these by their names. */
export interface Command {
  /** Its arguments, such as `NAME TIMEOUT_SEC`. */
  readonly usage: string;
  /** Whether the arguments fit. If not, it prints its usage and exits with 2. */
  accepts(args: readonly string[]): boolean;
  /** Ends with exit code 0, or throws a `Failure`. */
  run(context: Context, args: readonly string[]): Promise<void>;
}

/** Commands by their names. */
export type Commands = Readonly<Record<string, Command>>;

export interface Context extends Host {
  readonly launcher: LauncherClient;
  /** Writes to standard output. */
  print(text: string): void;
  /** Writes to standard error, without the name of the command. */
  printError(text: string): void;
  /** Reads standard input to its end, or until what has come matches a pattern. */
  input(until?: RegExp): Promise<string>;
  /** Waits, and returns whether standard input is still open. Once it is closed, the client no longer reads the output. */
  pause(seconds: number): Promise<boolean>;
}

/** The launcher's process on this host. The files are the source of truth, so commands also work while it does not run. */
export interface LauncherClient {
  /**
   * The leading master's state, from the launcher or else from Mesos.
   *
   * @param maxAgeSec with 0, the leader is asked after this call
   * @param service leaves out the tasks and frameworks of others, which is quicker on a large cluster
   */
  view(maxAgeSec: number, service?: string): Promise<View>;
  /**
   * Makes the launcher reload the files of a service or job, or of all. Afterwards, it starts nothing that they do not declare.
   *
   * @param forget tasks that need not wait for their last failures
   */
  reload(name?: string, forget?: readonly string[]): Promise<void>;
  /** Tells the launcher why the caller is about to end these frameworks, for its log and its events. */
  announceEnd(frameworks: readonly string[], why: string): Promise<void>;
}

/** Ends a command with an exit code. A message is logged, unless it is empty. */
export class Failure extends Error {
  constructor(
    message: string,
    public readonly code = 1,
  ) {
    super(message);
  }
}

export function requireName(name = ""): string {
  if (!isName(name)) throw new Failure(`a task's name is a DNS label, got '${name}'`);
  return name;
}

const LOCK_SEC = 900;

/** Allows one change at a time of a service or job. A command keeps running when its client is gone, so the next one may meet it. */
export function withTaskLock<T>(host: Host, name: string, change: () => Promise<T>): Promise<T> {
  return locked(host, serviceLock(host.paths, name), name, change);
}

/** The same for something that all services share, such as `images`. */
export function withNamedLock<T>(host: Host, name: string, change: () => Promise<T>): Promise<T> {
  return locked(host, `${host.paths.run}/${name}.lock`, name, change);
}

async function locked<T>(host: Host, file: string, name: string, change: () => Promise<T>): Promise<T> {
  host.files.makeFolder(host.paths.run, 0o755);
  using lock = await host.files.lock(file, LOCK_SEC);
  if (lock === undefined) throw new Failure(`another change of ${name} has been running for 15 minutes`);
  return await change();
}

export async function leadsNow({ launcher, periods, address }: Context): Promise<boolean> {
  // No service has an empty name, so this view comes without tasks.
  const { leader } = await launcher.view(periods.VIEW_SEC, "");
  return leader?.address === address;
}
