import type { ChildProcess, ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { createInterface } from "node:readline";
import { Readable, type Writable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { shellWord } from "../../../lib/contracts/shell-word";
import { onEndSignals } from "../../terminal/interrupt";
import type { DeployedCluster } from "../deployed-cluster";
import { explainedRefusal } from "./changed-host-key";
import { startSession } from "./session";
import { AfterGreeting, ownBytes } from "./login-shell";
import { openedLogin } from "./run";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "./ssh-args";

/** A running program whose input or output may be too large for memory. */
export interface Stream {
  readonly input: Writable;
  readonly output: AsyncIterable<Buffer>;
  /** Settles once the output has been read. Rejects with the program's error output, if it fails. */
  readonly ended: Promise<void>;
  /** Ends the program without closing its input. */
  kill(): void;
}

/** The failure of a stream's program. It has no exit code after a signal. */
export class ProgramError extends Error {
  constructor(
    message: string,
    public readonly exitCode: number | null,
  ) {
    super(message);
  }
}

/** Time in which an interrupted program can clean up, in milliseconds. */
const CLEAN_UP_MS = 5_000;

/** Wraps a running program. @param name prefix of the error message if it fails */
export function streamOf(name: string, child: ChildProcessWithoutNullStreams): Stream {
  // a write reports its own error
  child.stdin.on("error", () => undefined);
  const ended = Promise.all([once(child, "close"), buffer(child.stderr)]).then(
    ([[code, signal], printed]) => {
      if (code === 0) return;
      const filter = new AfterGreeting();
      const own = filter.text(printed);
      const errors = filter.hasBegun ? own : explainedRefusal(filter.greeting);
      throw new ProgramError(`${name}: ${errors.trim() || `ended with ${code ?? signal}`}`, code);
    },
  );
  // it may fail before anybody waits for it
  ended.catch(() => undefined);
  const kill = () => {
    child.kill("SIGINT");
    child.stdout.destroy();
    setTimeout(() => child.kill("SIGKILL"), CLEAN_UP_MS).unref();
  };
  // Node drops the output of a program that ends before anybody listens.
  child.stdout.on("readable", () => undefined);
  return { input: child.stdin, output: child.stdout, ended, kill };
}

/** Starts a command on a host. */
export function streamOn(cluster: DeployedCluster, host: string, command: string): Stream {
  return streamWith(sshArgs(cluster, host), host, command);
}

function streamWith(login: readonly string[], host: string, command: string, detached = false): Stream {
  const stream = streamOf(host, startSession(["-T", ...login], command, detached));
  return { ...stream, output: ownBytes(stream.output, stream.ended) };
}

/** Starts a local script on a host, as root. It travels in the command line, because its input may be data. */
export function startScript(cluster: DeployedCluster, host: string, file: string, ...args: string[]): Stream {
  return streamWith(openedLogin(cluster, host), host, scriptLine(file, args));
}

/** Starts a command that must survive Ctrl-C, such as one that has a lock. It must end when its input does. */
export function detachedStreamOn(cluster: DeployedCluster, host: string, command: string): Stream {
  return streamWith(openedLogin(cluster, host), host, command, true);
}

/** The command that runs a local script as root. It is compressed, because an SSH server need not accept more than 35,000 bytes. */
export function scriptLine(file: string, args: readonly string[]): string {
  const script = `eval "$(echo ${gzipSync(readFileSync(file)).toString("base64")} | base64 -d | gzip -d)"`;
  return ["sudo", "bash", "-c", script, basename(file), ...args].map(shellWord).join(" ");
}

/** The user has pressed Ctrl-C, or this process was told to end. */
export class Interrupted extends Error {
  /** The exit code that a shell would report for the signal. */
  public exitCode = 130;
}

/** The output of a program. Its end is only reached if the program has succeeded. */
export async function* outputOf(stream: Stream): AsyncGenerator<Buffer> {
  let interrupt: Interrupted | undefined;
  // If this process ended instead, the program that gets the output would take a part for the whole.
  const stopListening = onEndSignals((exitCode) => {
    interrupt = Object.assign(new Interrupted("interrupted"), { exitCode });
    stream.kill();
  });
  try {
    stream.input.end();
    yield* stream.output;
    await stream.ended;
  } catch (error) {
    throw interrupt ?? error;
  } finally {
    stopListening();
    stream.kill();
  }
}

/**
 * Pipes data into a program, and returns its output. If the data breaks off, the program is killed before it sees the end of its input.
 *
 * @throws Error of the side that has failed
 */
export async function feed(data: AsyncIterable<Buffer>, to: Stream): Promise<string> {
  const printed = text(to.output);
  printed.catch(() => undefined);
  try {
    for await (const chunk of data) {
      const refused = await new Promise<Error | null | undefined>((resolve) =>
        to.input.write(chunk, resolve),
      );
      if (!refused) continue;
      // the program's own message says more
      await to.ended;
      throw refused;
    }
  } catch (error) {
    to.kill();
    await to.ended.catch(() => undefined);
    throw error;
  }
  to.input.end();
  await to.ended;
  return printed;
}

/** Goes on reading after the first line, because a program's end shows only once its output is read. */
export function firstLine({ output, ended }: Stream): Promise<string> {
  return new Promise((resolve, reject) => {
    createInterface({ input: Readable.from(output) })
      .on("line", resolve)
      .on("error", reject)
      .on("close", () => ended.then(() => resolve(""), reject));
  });
}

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
