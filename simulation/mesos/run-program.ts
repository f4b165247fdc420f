import { execFile } from "node:child_process";

/** The end of a program. */
export interface Ended {
  /** Exit code; undefined if it could not start, or was killed. */
  readonly code?: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Message of Node.js, if it failed. */
  readonly message?: string;
}

/**
 * Runs a program to its end.
 *
 * @param timeoutMs when it is killed; by default never
 * @param env its variables; by default those of this process
 */
export function runProgram(
  program: string,
  args: readonly string[],
  timeoutMs?: number,
  env?: NodeJS.ProcessEnv,
): Promise<Ended> {
  return new Promise((resolve) => {
    execFile(program, args, { timeout: timeoutMs, env }, (error, stdout, stderr) => {
      const code = error === null ? 0 : typeof error.code === "number" ? error.code : undefined;
      resolve({ code, stdout, stderr, message: error?.message });
    });
  });
}
