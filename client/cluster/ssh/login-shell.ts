import { BEGIN_LINE } from "../../../lib/contracts/ssh-sessions";
import { shellWord } from "../../../lib/contracts/shell-word";
import { explainedRefusal } from "./changed-host-key";

/** How a command on a machine ended, and what it printed. */
export interface Run {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Exit code if ssh succeeded, but the command did not run. After a syntax error, fish 3.6 exits with 0. */
export const RAN_NOTHING = 254;
export const NO_SHELL =
  "the login succeeded, but the command did not run; give this user an ordinary login shell: chsh";

/** A command line that runs a sh command in any login shell. */
export function loginShellLine(command: string): string {
  return `exec sh -c ${shellWord(command)}`;
}

/** Like `loginShellLine`, and marks where the command's output and errors begin, for `ownOutput`. */
export function readableLine(command: string): string {
  const begin = `echo '${BEGIN_LINE.trimEnd()}'`;
  return loginShellLine(`${begin}; ${begin} >&2; ${command}`);
}

/** Like `loginShellLine`, and marks where the output begins, for `ownBytes`. Errors go straight to the user. */
export function outputLine(command: string): string {
  return loginShellLine(`echo '${BEGIN_LINE.trimEnd()}'; ${command}`);
}

/** Removes the output of the login shell from that of a `readableLine`. If the command did not run, the result is a failure. */
export function ownOutput({ status, stdout, stderr }: Run): Run {
  const [own, errors] = [afterBegin(stdout), afterBegin(stderr)];
  if (own !== undefined) return { status, stdout: own, stderr: errors ?? stderr };
  if (status !== 0) return { status, stdout, stderr: explainedRefusal(stderr) || stdout };
  return { status: RAN_NOTHING, stdout: "", stderr: `${stderr}${NO_SHELL}` };
}

/** Whether a `readableLine` has started its command. */
export function hasBegun({ stdout, stderr }: Run): boolean {
  return stdout.includes(BEGIN_LINE) || stderr.includes(BEGIN_LINE);
}

function afterBegin(text: string): string | undefined {
  const at = text.indexOf(BEGIN_LINE);
  return at < 0 ? undefined : text.slice(at + BEGIN_LINE.length);
}

/** Removes the output of the login shell from the errors of a `readableLine`. */
export function ownErrors(stderr: string): string {
  return afterBegin(stderr) ?? explainedRefusal(stderr);
}

/**
 * Removes the output of the login shell from output that may be binary.
 *
 * @param ended rejects if ssh has failed
 * @throws Error if the command did not run
 */
export async function* ownBytes(output: AsyncIterable<Buffer>, ended: Promise<void>): AsyncGenerator<Buffer> {
  let greeting: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of output) {
    if (greeting === undefined) {
      yield chunk;
      continue;
    }
    greeting = Buffer.concat([greeting, chunk]);
    const at = greeting.indexOf(BEGIN_LINE);
    if (at < 0) continue;
    yield greeting.subarray(at + BEGIN_LINE.length);
    greeting = undefined;
  }
  if (greeting === undefined) return;
  await ended;
  throw new Error(NO_SHELL);
}
