/** One run of ssh, for a command or a provisioner. It separates the output of the remote command from that of the login shell. */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";
import { AfterGreeting, readableLine } from "./login-shell";
import { SSH_COULD_NOT_CONNECT } from "./ssh-args";

/** The input and output of a command. */
export interface SessionOptions {
  /** A function is called for each try. If its stream fails, the command is killed, and the session rejects with that error. */
  readonly input?: string | Buffer | (() => Readable);
  /** Whether the input stays open after that text, so that the command notices when this process ends. */
  readonly keepsInputOpen?: boolean;
  /** Gets each line of the output as it comes. The result then has none. */
  readonly onLine?: (line: string) => void;
  /** Gets the command's errors as they come. */
  readonly onErrors?: (text: string) => void;
  /** Gets the ssh of each try. */
  readonly onStart?: (ssh: ChildProcessWithoutNullStreams) => void;
  /** Whether ssh must survive Ctrl-C and the end of this process. */
  readonly detached?: boolean;
  /** Whether Ctrl-C must end only ssh itself, and not its proxy. The proxy then cannot use the terminal. */
  readonly sparesProxy?: boolean;
  /** Ends ssh. */
  readonly signal?: AbortSignal;
}

export interface Session {
  /** The exit code of ssh, which is that of the command if it has ended. It is never 0 if the command has not started. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The messages of ssh and the login shell, if the command has not started. */
  readonly log: string;
  /** The login shell's output before the command; absent if the command has not started. */
  readonly greeting?: string;
}

/** Exit code if ssh succeeded, but the command did not run. After a syntax error, fish 3.6 exits with 0. */
export const RAN_NOTHING = 254;

const CHECK_MS = 100;

/** The sessions that end with this process. */
const running = new Set<ChildProcess>();
process.once("exit", () => running.forEach((ssh) => ssh.kill()));

/** Starts a sh command, whose output and errors each begin with `BEGIN_LINE`. */
export function startSession(args: readonly string[], command: string, detached = false) {
  const ssh = endingErrors(spawn("ssh", [...args, readableLine(command)], { detached }));
  // The exit code reports a command that has not read its input.
  ssh.stdin.on("error", () => undefined);
  return ssh;
}

/** Runs a sh command. */
export async function runSession(
  args: readonly string[],
  command: string,
  { input = "", keepsInputOpen, onLine, onErrors, onStart, detached, sparesProxy, signal }: SessionOptions,
): Promise<Session> {
  const ssh = startSession(args, command, detached === true || sparesProxy);
  if (sparesProxy && !detached) endAtInterrupt(ssh);
  const kill = () => void ssh.kill();
  // The caller wants nothing more, so the end need not wait for late errors.
  const abort = () => (kill(), void ssh.stderr.destroy());
  const [output, errors] = [new AfterGreeting(), new AfterGreeting()];
  let [stdout, stderr] = ["", ""];
  let broken: Error | undefined;
  ssh.stdout.on("data", (chunk: Buffer) => {
    const text = output.text(chunk);
    stdout += text;
    if (onLine === undefined || !text.includes("\n")) return;
    const lines = stdout.split("\n");
    stdout = lines.pop() ?? "";
    for (const line of lines) onLine(line);
  });
  ssh.stderr.on("data", (chunk: Buffer) => {
    const text = errors.text(chunk);
    stderr += text;
    if (text !== "") onErrors?.(text);
  });
  const source = typeof input === "function" ? input() : undefined;
  if (source === undefined) ssh.stdin[keepsInputOpen ? "write" : "end"](input);
  source?.pipe(ssh.stdin, { end: !keepsInputOpen });
  source?.on("error", (error) => ((broken = error), kill()));
  if (!detached) running.add(ssh);
  signal?.addEventListener("abort", abort);
  if (signal?.aborted) abort();
  onStart?.(ssh);
  try {
    await once(ssh, "close");
  } catch {
    throw new Error("there is no ssh on PATH; install an OpenSSH client where Terraform runs");
  } finally {
    running.delete(ssh);
    signal?.removeEventListener("abort", abort);
    source?.destroy();
  }
  if (broken !== undefined) throw broken;
  const end = endOf(ssh.exitCode, output, errors);
  // The last line of a connection that broke may be incomplete.
  if (stdout !== "" && end.status !== SSH_COULD_NOT_CONNECT) onLine?.(stdout);
  return { ...end, stdout: onLine ? "" : stdout, stderr };
}

/**
 * Lets the terminal's signals end an ssh in another process group: an idle process gets them in its place. A listener would keep them
 * from ending this process.
 */
function endAtInterrupt(ssh: ChildProcess): void {
  const idle = spawn("cat", { stdio: ["pipe", "ignore", "ignore"] });
  idle.on("exit", (_, signal) => signal && ssh.kill(signal)).on("error", () => undefined);
  for (const handle of [idle, idle.stdin as Socket]) handle.unref();
  ssh.once("close", () => idle.stdin.destroy());
}

/** The same as `runSession`, for callers that cannot wait for a promise. */
export function runSessionSync(
  args: readonly string[],
  command: string,
  input: string | Buffer = "",
  detached = false,
): Session {
  const options = { input, detached, maxBuffer: 64 * 1024 * 1024 };
  const run = spawnSync("ssh", [...args, readableLine(command)], options);
  // A command need not read its input.
  if (run.error && run.status === null)
    return { status: SSH_COULD_NOT_CONNECT, stdout: "", stderr: "", log: run.error.message };
  const [output, errors] = [new AfterGreeting(), new AfterGreeting()];
  const [stdout, stderr] = [output.text(run.stdout), errors.text(run.stderr)];
  return { ...endOf(run.status, output, errors), stdout, stderr };
}

function endOf(code: number | null, output: AfterGreeting, errors: AfterGreeting) {
  const status = code ?? SSH_COULD_NOT_CONNECT;
  const log = [output, errors].map((one) => (one.hasBegun ? "" : one.greeting)).join("");
  return output.hasBegun
    ? { status, log, greeting: output.greeting }
    : { status: status || RAN_NOTHING, log };
}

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
