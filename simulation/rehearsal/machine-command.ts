import { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../aws/account/eventually";
import {
  childrenOf,
  followResumes,
  commandLineOf,
  familyOf,
  innerPidOf,
  signalProcess,
} from "../aws/account/process-family";
import type { Outcome } from "../mesos/status-update";

/** Longest wait for remaining output after the end, in milliseconds, when a child process keeps the pipe open. */
const DRAIN_MS = 100;

/** Interval at which killing is repeated, in milliseconds: a process may fork while it is killed. */
const KILL_AGAIN_MS = 50;

/** A command that runs in a machine, with everything it started. */
export class MachineCommand {
  /** Settles when the command itself has ended; processes that it started may still run. */
  public readonly exited: Promise<Outcome>;
  /** Settles when the command has ended and its output has been read. */
  public readonly drained: Promise<Outcome>;
  private ended = false;
  private wasGone = false;

  /**
   * @param child the `nsenter` process that represents the command on the host
   * @param mark value of `FAMILY_VARIABLE` that identifies the command's processes
   * @param holder host id of the machine's first process
   * @param entering text that the command line contains until the program itself runs
   */
  constructor(
    public readonly child: ChildProcessWithoutNullStreams,
    private readonly mark: string,
    private readonly holder: number,
    private readonly entering: string,
  ) {
    // a command may end without reading its input
    child.stdin.on("error", () => undefined);
    const closed = once(child, "close").catch(() => undefined);
    this.exited = new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("exit", (code, signal) => {
        this.ended = true;
        resolve(signal === null ? { code: code ?? 0 } : { signal });
      });
    });
    this.drained = this.exited.then(async (outcome) => {
      await Promise.race([closed, sleep(DRAIN_MS)]);
      // on a busy host the time may be up before anything has been read
      await nextTurn();
      return outcome;
    });
    this.drained.catch(() => undefined);
    // it may be stopped and continued, or killed, from inside the machine
    if (child.pid !== undefined) followResumes(child.pid, this.exited);
  }

  /** Process id in the machine, 0 before it has started and after its end. */
  public get pid(): number {
    const entering = this.child.pid;
    if (entering === undefined || this.ended) return 0;
    return childrenOf(entering).map(innerPidOf)[0] ?? 0;
  }

  /** Host ids of the command's running processes, without the one that entered the machine. */
  public family(): number[] {
    const entering = this.child.pid;
    if (entering === undefined || this.wasGone) return [];
    return familyOf({ entering, mark: this.mark, adopter: this.holder });
  }

  /** Sends a signal to every process of the command. */
  public async signal(signal: NodeJS.Signals): Promise<void> {
    // until it has entered there is only the entering process, which does not pass signals on
    await this.entered();
    for (const pid of this.family()) signalProcess(pid, signal);
  }

  /** Sends a signal to the command itself, and waits until it has ended. What it started keeps running. */
  public async endItself(signal: NodeJS.Signals): Promise<void> {
    await this.entered();
    const [own] = this.ended ? [] : childrenOf(this.child.pid ?? 0);
    if (own !== undefined) signalProcess(own, signal);
    await this.exited.catch(() => undefined);
  }

  /** Whether the command itself has ended. */
  public get hasEnded(): boolean {
    return this.ended;
  }

  /** Whether the command has ended and nothing it started is left. */
  public get gone(): boolean {
    // remembered, because process ids are reused
    this.wasGone ||= this.ended && this.family().length === 0;
    return this.wasGone;
  }

  /** Settles when the command has ended and nothing it started is left. */
  public async untilGone(): Promise<void> {
    await this.exited.catch(() => undefined);
    await eventually(() => this.gone, Infinity);
  }

  /** Settles when its process id is known, or it has ended already. */
  public async entered(): Promise<void> {
    await eventually(() => this.ended || this.pid > 0, Infinity);
  }

  /** Settles when the program itself runs, or has ended already. */
  public async executing(): Promise<void> {
    await eventually(
      () => this.ended || this.family().some((pid) => isProgram(pid, this.entering)),
      Infinity,
    );
  }

  /**
   * Ends the command and everything it started.
   *
   * @param graceMs time between SIGTERM and SIGKILL, in milliseconds
   */
  public async end(graceMs: number): Promise<void> {
    await this.signal("SIGTERM");
    if (await eventually(() => this.gone, graceMs)) return;
    do await this.signal("SIGKILL");
    while (!(await eventually(() => this.gone, KILL_AGAIN_MS)));
  }
}

function isProgram(pid: number, entering: string): boolean {
  const commandLine = commandLineOf(pid);
  return commandLine !== "" && !commandLine.includes(entering);
}
