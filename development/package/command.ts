import { spawnSync } from "node:child_process";

/** Time limit of a command, in seconds. A rehearsal takes about one minute, on a busy machine three. */
const LIMIT_SEC = 1800;

/**
 * Runs a program to its end and returns what it printed.
 *
 * @throws Error with all its output, when it fails or takes more than half an hour
 */
export function command(directory: string, program: string, ...args: string[]): string {
  const limited = ["--kill-after=30", String(LIMIT_SEC), program, ...args];
  const { status, signal, stdout, stderr, error } = spawnSync("timeout", limited, {
    cwd: directory,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
  if (error !== undefined) throw new Error(`${program}: ${error.message}`);
  if (status !== 0) {
    const ended = status === 124 ? `did not end within ${LIMIT_SEC} s` : `ended with ${status ?? signal}`;
    throw new Error(`${program} ${args.join(" ")} ${ended}:\n${stdout}${stderr}`);
  }
  return stdout;
}
