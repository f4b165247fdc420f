import { spawn } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { outputOf } from "../../tools/simulation/project/command-run";

/** Cost of one run of a process. */
export interface Measurement {
  /** Wall time from start to end. */
  readonly seconds: number;
  /** Peak memory of the process, in MiB. */
  readonly peakMiB: number;
}

/** A program to measure: what follows `node` on the command line. */
export interface Program {
  readonly name: string;
  readonly args: readonly string[];
  readonly directory: string;
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Runs a program once and measures it. Linux only: the peak is read from the process's own status.
 *
 * @param folder folder for the files that the run creates
 * @throws Error with the output of the program, if it fails
 */
export async function measure(program: Program, folder: string): Promise<Measurement> {
  const peakFile = join(folder, "peak");
  rmSync(peakFile, { force: true });
  const args = ["--require", join(__dirname, "peak-memory.js"), ...program.args];
  const start = performance.now();
  await run(program, args, { ...program.env, PEAK_MEMORY_FILE: peakFile, CDKTF_OUTDIR: join(folder, "out") });
  const seconds = (performance.now() - start) / 1000;
  return { seconds, peakMiB: Number(readFileSync(peakFile, "utf8")) / 1024 };
}

async function run(program: Program, args: string[], env: Record<string, string>): Promise<void> {
  const child = spawn(process.execPath, args, {
    cwd: program.directory,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const { code, output } = await outputOf(child);
  if (code !== 0)
    throw new Error(`${program.name}: node ended with ${child.signalCode ?? code} and printed:\n${output}`);
}
