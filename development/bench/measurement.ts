import { spawn } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { outputOf } from "../../simulation/project/command-run";
import { environmentOfApp } from "../../client/stacks/synthesize";

/** Cost of one run of a process. */
export interface Measurement {
  /** Wall time from start to end. */
  readonly seconds: number;
  /** Peak memory of the process, in MiB. */
  readonly peakMiB: number;
}

/** A program to measure. */
export interface Program {
  readonly name: string;
  /** A command for the shell that starts Node, like the `app` of a cdktf.json. */
  readonly command: string;
  /** Folder of the project. */
  readonly directory: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Runs before each measurement. */
  readonly prepare?: () => void;
}

/**
 * Runs a program once as a deploy does, and measures it. Linux only: the peak is read from the process's own status.
 *
 * @throws Error with the output of the program, if it fails
 */
export async function measure(program: Program): Promise<Measurement> {
  const { name, command, directory, env: own, prepare } = program;
  const peakFile = join(directory, ".peak");
  rmSync(peakFile, { force: true });
  prepare?.();
  const env: NodeJS.ProcessEnv = { ...environmentOfApp(directory, process.env), ...own };
  env.NODE_OPTIONS = `${env.NODE_OPTIONS} --require ${JSON.stringify(join(__dirname, "peak-memory.js"))}`;
  env.PEAK_MEMORY_FILE = peakFile;
  const start = performance.now();
  const child = spawn(command, { cwd: directory, env, shell: true, stdio: ["ignore", "pipe", "pipe"] });
  const { code, output } = await outputOf(child);
  const seconds = (performance.now() - start) / 1000;
  if (code !== 0)
    throw new Error(`${name}: node ended with ${child.signalCode ?? code} and printed:\n${output}`);
  return { seconds, peakMiB: Number(readFileSync(peakFile, "utf8")) / 1024 };
}
