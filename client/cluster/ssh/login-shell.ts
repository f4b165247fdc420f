import { StringDecoder } from "node:string_decoder";
import { BEGIN_LINE } from "../../../machines/protocol/ssh-sessions";
import { shellWord } from "../../../lib/contracts/shell-word";

export const NO_SHELL =
  "the login succeeded, but the command did not run; give this user an ordinary login shell: chsh";

/** A command line that runs a sh command in any login shell. */
export function loginShellLine(command: string): string {
  return `exec sh -c ${shellWord(command)}`;
}

/** Like `loginShellLine`, and marks where the command's output and errors begin, for `AfterGreeting`. */
export function readableLine(command: string): string {
  const begin = `echo '${BEGIN_LINE.trimEnd()}'`;
  return loginShellLine(`${begin}; ${begin} >&2; ${command}`);
}

/** Like `loginShellLine`, and marks where the output begins, for `ownBytes`. Errors go straight to the user. */
export function outputLine(command: string): string {
  return loginShellLine(`echo '${BEGIN_LINE.trimEnd()}'; ${command}`);
}

/** Separates the output of a command from that of the login shell before it. */
export class AfterGreeting {
  public hasBegun = false;
  private before = Buffer.alloc(0);
  private readonly decoder = new StringDecoder();

  /** The output of the login shell so far. */
  public get greeting(): string {
    return this.before.toString();
  }

  /** The command's part of the next chunk. */
  public bytes(chunk: Buffer): Buffer {
    if (this.hasBegun) return chunk;
    const all = Buffer.concat([this.before, chunk]);
    const at = all.indexOf(BEGIN_LINE);
    this.hasBegun = at >= 0;
    this.before = this.hasBegun ? all.subarray(0, at) : all;
    return all.subarray(this.hasBegun ? at + BEGIN_LINE.length : all.length);
  }

  public text(chunk: Buffer): string {
    return this.decoder.write(this.bytes(chunk));
  }
}

/**
 * Removes the output of the login shell from output that may be binary.
 *
 * @param ended rejects if ssh has failed
 * @throws Error if the command did not run
 */
export async function* ownBytes(output: AsyncIterable<Buffer>, ended: Promise<void>): AsyncGenerator<Buffer> {
  const filter = new AfterGreeting();
  for await (const chunk of output) {
    const own = filter.bytes(chunk);
    if (own.length > 0) yield own;
  }
  if (filter.hasBegun) return;
  await ended;
  throw new Error(NO_SHELL);
}
