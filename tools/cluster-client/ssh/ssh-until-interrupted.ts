import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { explainFailedSsh } from "./changed-host-key";
import { SSH_COULD_NOT_CONNECT } from "./ssh-args";

/**
 * Runs ssh until it ends or the user presses Ctrl-C, which is the normal way to end it.
 *
 * Its standard input stays open all the time, because the remote script stops when its input ends.
 *
 * @param onLine gets the lines of its output, which are otherwise printed
 * @returns the exit code: 0 after an interrupt or a success, 2 when ssh fails
 */
export function sshUntilInterrupted(
  args: readonly string[],
  onLine?: (line: string) => void,
): Promise<number> {
  const child = spawn("ssh", args, { stdio: ["pipe", onLine ? "pipe" : "inherit", "inherit"] });
  if (onLine && child.stdout)
    createInterface({ input: child.stdout, crlfDelay: Infinity }).on("line", onLine);
  let interrupted = false;
  const interrupt = () => {
    interrupted = true;
    child.kill();
  };
  process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => {
      if (!interrupted && code === SSH_COULD_NOT_CONNECT) explainFailedSsh(args);
      resolve(interrupted || code === 0 ? 0 : 2);
    });
  });
}
