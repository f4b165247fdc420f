import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import type { Readable } from "node:stream";
import { ownBytes } from "./login-shell";
import { SSH_COULD_NOT_CONNECT } from "./ssh-args";

/**
 * Copies the output of an ssh that runs an `outputLine` to standard output, byte for byte.
 *
 * @returns the exit code of ssh
 */
export async function printOutput(ssh: ChildProcess & { readonly stdout: Readable }): Promise<number> {
  const status = once(ssh, "close").then(([code]) => (code as number | null) ?? SSH_COULD_NOT_CONNECT);
  status.catch(() => undefined);
  try {
    for await (const chunk of ownBytes(ssh.stdout, Promise.resolve())) {
      if (!process.stdout.write(chunk)) await once(process.stdout, "drain");
    }
  } catch (error) {
    // otherwise ssh has printed the reason
    if ((await status) === 0) throw error;
  }
  return status;
}
