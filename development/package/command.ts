import { spawnSync } from "node:child_process";

/** Time limit of a command, in seconds. A rehearsal takes about one minute, on a busy machine three. */
const LIMIT_SEC = 1800;

/**
 * Runs a program to its end and returns what it printed.
 *
 * @throws Error with all its output, when it fails or takes more than half an hour
 */
export function command(directory: string, program: string, ...args: string[]): string {
  const { status, signal, stdout, stderr, error } = spawnSync(program, args, {
    cwd: directory,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    timeout: LIMIT_SEC * 1000,
    // After SIGTERM, npm would go on waiting for its scripts.
    killSignal: "SIGKILL",
  });
  const isLate = (error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT";
  if (error !== undefined && !isLate) throw new Error(`${program}: ${error.message}`);
  if (isLate || status !== 0) {
    const ended = isLate ? `did not end within ${LIMIT_SEC} s` : `ended with ${status ?? signal}`;
    throw new Error(`${program} ${args.join(" ")} ${ended}:\n${stdout}${stderr}`);
  }
  return stdout;
}
