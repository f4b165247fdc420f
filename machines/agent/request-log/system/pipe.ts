import { execFileSync } from "node:child_process";
import { Socket, type SocketConstructorOpts } from "node:net";
import { openPipe } from "../../../protocol/named-pipe";

/** The most that Linux grants without a capability: about 6,000 lines. HAProxy drops further ones instead of slowing down. */
const PIPE_BYTES = 2 ** 20;

/** Node has no `fcntl`. 1031 is `F_SETPIPE_SZ`. */
const ENLARGE = `fcntl STDIN, 1031, ${PIPE_BYTES} or die "$!\\n"`;

/** The pause after a batch, in milliseconds. To wake for each line would cost more than all the rest of the log. */
const pauseAfter = (bytes: number): number => (bytes > PIPE_BYTES / 8 ? 20 : 100);

/**
 * Reads a named pipe in batches, and returns the function that ends that. Each line is one write and each read empties the pipe, so a
 * batch has whole lines.
 */
export function readPipe(
  path: string,
  take: (lines: string) => void,
  report: (problem: string) => void,
): () => void {
  const fd = openPipe(path);
  try {
    execFileSync("perl", ["-e", ENLARGE], { stdio: [fd, "ignore", "pipe"] });
  } catch (error) {
    report(`cannot enlarge ${path}: ${(error as Error).message.trim().split("\n").pop()}`);
  }
  const buffer = Buffer.allocUnsafeSlow(PIPE_BYTES);
  let pause: NodeJS.Timeout | undefined;
  const callback = (bytes: number): boolean => {
    pause = setTimeout(() => pipe.resume(), pauseAfter(bytes));
    take(buffer.toString("latin1", 0, bytes));
    return false;
  };
  const pipe = new Socket({ fd, writable: false, onread: { buffer, callback } } as SocketConstructorOpts);
  pipe.on("error", ({ message }) => report(message));
  return () => {
    clearTimeout(pause);
    pipe.destroy();
  };
}
