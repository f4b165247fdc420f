import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { explainFailedSsh } from "./changed-host-key";
import { SSH_COULD_NOT_CONNECT } from "./ssh-args";

/** Ctrl-C reaches ssh too, and Node may report its end before our own signal. */
export const SIGNAL_MS = 100;

/**
 * Runs ssh until it ends or the user presses Ctrl-C, which is the normal way to end it.
 *
 * @returns the exit code: 0 after an interrupt or a success, 2 when ssh fails
 */
export async function sshUntilInterrupted(args: readonly string[]): Promise<number> {
  let interrupted = false;
  const interrupt = () => {
    interrupted = true;
    child.kill();
  };
  // Before ssh starts, or a signal in between would leave it running.
  process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
  const child = spawn("ssh", args, { stdio: ["pipe", "inherit", "inherit"] });
  const [code] = await once(child, "close");
  if (!interrupted && code === SSH_COULD_NOT_CONNECT) await sleep(SIGNAL_MS);
  if (!interrupted && code === SSH_COULD_NOT_CONNECT) explainFailedSsh(args);
  return interrupted || code === 0 ? 0 : 2;
}
