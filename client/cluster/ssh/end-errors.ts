import type { ChildProcess } from "node:child_process";
import type { Readable } from "node:stream";
import { SSH_COULD_NOT_CONNECT } from "./ssh-args";

const CHECK_MS = 100;

/**
 * Ends the error output of an ssh once that has failed, and all is read. After Ctrl-C or a kill, a shared connection keeps the pipe
 * open until the remote command ends, so the event `close` might never come.
 */
export function endingErrors<T extends ChildProcess & { readonly stderr: Readable }>(ssh: T): T {
  const { stderr } = ssh;
  const check = (): void => {
    if (stderr.destroyed || stderr.readableEnded) return;
    if (stderr.readableLength > 0) later();
    else stderr.once("end", () => stderr.destroy()).push(null);
  };
  // Node reads its pipes between timers and immediates.
  const later = (): void => void setTimeout(() => setImmediate(check), CHECK_MS).unref();
  return ssh.once("exit", (code) => {
    if (code === null || code === SSH_COULD_NOT_CONNECT) later();
  });
}
