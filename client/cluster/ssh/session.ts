/** One run of ssh for a step. Its own messages go to a file, so they never mix with the errors of the command. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import type { Readable } from "node:stream";
import { BEGIN_LINE } from "../../../lib/contracts/ssh-sessions";
import { endingErrors } from "./end-errors";
import type { Route } from "./login";
import { readableLine } from "./login-shell";
import { SSH_COULD_NOT_CONNECT, stepArgs, type StepLogin } from "./ssh-args";

/** The input and output of a command. */
export interface SessionOptions {
  /** A function is called for each try. If its stream fails, the command is killed, and the session rejects with that error. */
  readonly input?: string | Buffer | (() => Readable);
  /** Whether the input stays open after that text, so that the command notices when the step ends. */
  readonly keepsInputOpen?: boolean;
  /** Gets each line of the output as it comes. The result then has none. */
  readonly onLine?: (line: string) => void;
  /** Whether the command's errors are only returned, and not printed too. */
  readonly isQuiet?: boolean;
  /** Ends ssh. */
  readonly signal?: AbortSignal;
}

export interface Session {
  /** The exit code of ssh, which is that of the command if it has ended. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The messages of ssh itself. */
  readonly log: string;
  /** The login shell's output before the command; absent if the command has not started. */
  readonly greeting?: string;
}

/** Runs a sh command. */
export async function runSession(
  route: Route,
  login: StepLogin,
  command: string,
  { input = "", keepsInputOpen, onLine, isQuiet, signal }: SessionOptions,
): Promise<Session> {
  const ssh = endingErrors(spawn("ssh", [...stepArgs(route, login), readableLine(command)]));
  const kill = () => void ssh.kill();
  let [stdout, stderr] = ["", ""];
  let broken: Error | undefined;
  const output = readOwn(ssh.stdout, (text) => {
    stdout += text;
    if (onLine === undefined) return;
    const lines = stdout.split("\n");
    stdout = lines.pop() ?? "";
    for (const line of lines) onLine(line);
  });
  const errors = readOwn(ssh.stderr, (text) => {
    stderr += text;
    if (!isQuiet) process.stderr.write(text);
  });
  ssh.stdin.on("error", () => undefined);
  const source = typeof input === "function" ? input() : undefined;
  if (source === undefined) ssh.stdin[keepsInputOpen ? "write" : "end"](input);
  source?.pipe(ssh.stdin, { end: !keepsInputOpen });
  source?.on("error", (error) => ((broken = error), kill()));
  process.once("exit", kill);
  signal?.addEventListener("abort", kill);
  if (signal?.aborted) kill();
  try {
    await once(ssh, "close");
  } catch {
    throw new Error("there is no ssh on PATH; install an OpenSSH client where Terraform runs");
  } finally {
    process.off("exit", kill);
    signal?.removeEventListener("abort", kill);
    source?.destroy();
  }
  if (broken !== undefined) throw broken;
  // The last line of a connection that broke may be incomplete.
  const status = ssh.exitCode ?? SSH_COULD_NOT_CONNECT;
  if (onLine !== undefined && stdout !== "" && status !== SSH_COULD_NOT_CONNECT) onLine(stdout);
  // If the command has not begun, the output of the login shell shows why.
  const unexpected = [output, errors].map(({ before, hasBegun }) => (hasBegun ? "" : before)).join("");
  const log = unexpected + takeLog(login.log);
  return {
    status,
    stdout: onLine ? "" : stdout,
    stderr,
    log,
    greeting: output.hasBegun ? output.before : undefined,
  };
}

/** Passes on what follows our first line. */
function readOwn(stream: Readable, onText: (text: string) => void): { before: string; hasBegun: boolean } {
  const seen = { before: "", hasBegun: false };
  stream.setEncoding("utf8").on("data", (text: string) => {
    if (seen.hasBegun) return onText(text);
    const all = (seen.before += text);
    const at = all.indexOf(BEGIN_LINE);
    if (at < 0) return;
    Object.assign(seen, { before: all.slice(0, at), hasBegun: true });
    onText(all.slice(at + BEGIN_LINE.length));
  });
  return seen;
}

/** The messages that ssh would have for a connection of its own. */
function takeLog(file: string): string {
  const text = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "";
  fs.rmSync(file, { force: true });
  return text
    .replaceAll("\r", "")
    .replace(/^(?:mux_client_|ControlSocket |Control socket connect).*\n?/gm, "");
}
