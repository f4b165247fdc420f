import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { temporaryFolder, processesOf } from "../../../simulation/aws/account/leftovers";
import { processFile, signalProcess } from "../../../simulation/aws/account/process-family";
import { removeTree } from "../../../simulation/aws/account/remove-tree";
import { endProcessesOf } from "../../../simulation/aws/account/stale-processes";
import type { CommandRun } from "../../../simulation/project/command-run";
import type { RehearsedProject } from "../../../simulation/rehearsal/rehearsed-project";
import { timedLine } from "../../../client/terminal/text";

const LIMIT_SEC = 600;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"];

/** Prints a line of progress. */
export function progress(line: string): void {
  process.stderr.write(`${timedLine(process.uptime(), line)}\n`);
}

/** Prints a line of a command, if the variable VERBOSE is set. */
export function verbose(line: string): void {
  if (process.env.VERBOSE) progress(`    ${line}`);
}

/** The temporary files and the servers of a measurement. */
export class Workspace {
  /** Runs some work, and cleans up after it, also after a failure or Ctrl-C. */
  public static async use<T>(work: (workspace: Workspace) => Promise<T>): Promise<T> {
    const interrupt = new AbortController();
    const abort = () => interrupt.abort(new Error("interrupted"));
    for (const signal of SIGNALS) process.on(signal, abort);
    const workspace = new Workspace(interrupt.signal);
    try {
      return await work(workspace);
    } finally {
      await workspace.close();
      for (const signal of SIGNALS) process.off(signal, abort);
      interrupt.signal.throwIfAborted();
    }
  }

  private readonly directory = mkdtempSync(join(tmpdir(), "bench-"));
  private readonly cleanUps: (() => unknown)[] = [() => removeTree(this.directory)];

  private constructor(private readonly interrupt: AbortSignal) {}

  /** Creates a folder. */
  public folder(name: string): string {
    this.interrupt.throwIfAborted();
    const folder = join(this.directory, name);
    mkdirSync(folder);
    return folder;
  }

  /** Closes a server at the end, before those that were added earlier. */
  public own<T extends { close(): unknown }>(server: T): T {
    this.cleanUps.unshift(() => server.close());
    return server;
  }

  /** Starts a rehearsal in a new folder. Commands that still run in it at the end are killed. */
  public async rehearsal(
    name: string,
    start: (directory: string) => Promise<RehearsedProject>,
  ): Promise<RehearsedProject> {
    const directory = this.folder(name);
    this.cleanUps.unshift(() => endProcessesOf(directory));
    const project = this.own(await start(directory));
    this.cleanUps.unshift(() => killCommands(directory));
    return project;
  }

  /** Waits for some work, but fails at Ctrl-C or at the time limit. */
  public bounded<T>(what: string, work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.interrupt.throwIfAborted();
      const timer = setTimeout(
        () => reject(new Error(`${what} did not end within ${LIMIT_SEC} s`)),
        1000 * LIMIT_SEC,
      ).unref();
      const abort = () => reject(this.interrupt.reason);
      this.interrupt.addEventListener("abort", abort);
      void work()
        .then(resolve, reject)
        .finally(() => {
          clearTimeout(timer);
          this.interrupt.removeEventListener("abort", abort);
        });
    });
  }

  /** The same for a command, which must succeed. Returns its output. */
  public async succeed(what: string, run: () => Promise<CommandRun>): Promise<string> {
    verbose(what);
    const { code, output } = await this.bounded(what, run);
    if (code !== 0) throw new Error(`${what} exited with ${code}:\n${output.slice(-4000)}`);
    return output;
  }

  private async close(): Promise<void> {
    progress("cleaning up");
    for (const cleanUp of this.cleanUps) {
      try {
        await cleanUp();
      } catch (error) {
        progress(`could not clean up in ${this.directory}: ${(error as Error).message}`);
        process.exitCode = 1;
      }
    }
  }
}

function killCommands(directory: string): void {
  for (const { pid } of processesOf(directory))
    if (
      processFile(pid, "environ")
        .split("\0")
        .includes(`TMPDIR=${temporaryFolder(directory)}`)
    )
      signalProcess(pid, "SIGKILL");
}
