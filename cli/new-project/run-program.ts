import { spawn } from "node:child_process";
import { basename } from "node:path";
import { timedLine } from "../../client/terminal/text";

/** Number of lines shown from the end of a failed program's output. */
const SHOWN = 25;

/**
 * Runs a program, and waits until it has ended, also after an abort.
 *
 * @returns its standard output
 * @throws Error with the end of its output, if it fails
 */
export function runProgram(
  folder: string,
  [program, ...args]: readonly [string, ...string[]],
  signal: AbortSignal,
  env = process.env,
): Promise<string> {
  signal.throwIfAborted();
  const child = spawn(program, args, { cwd: folder, env, stdio: ["ignore", "pipe", "pipe"], signal });
  const output = { stdout: "", stderr: "" };
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output.stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (output.stderr += text));
  child.on("error", ({ message }) => (output.stderr += message));
  return new Promise((resolve, reject) => {
    child.once("close", (code) => {
      const end = `${output.stdout}${output.stderr}`.trimEnd().split("\n").slice(-SHOWN).join("\n");
      if (code === 0) resolve(output.stdout);
      else reject(new Error(`${basename(program, ".js")} ${args[0]} failed:\n${end}`));
    });
  });
}

/** Longest silence during a phase, in milliseconds. */
const SILENCE_MS = 15_000;

/** Runs work that announces its phases, each with a text like "installing packages". A long phase is announced again. */
export async function withProgress<T>(
  print: (line: string) => void,
  work: (startPhase: (text: string) => void) => Promise<T>,
): Promise<T> {
  const announce = (text: string) => print(timedLine(process.uptime(), text));
  let reminder: NodeJS.Timeout | undefined;
  try {
    return await work((text) => {
      clearInterval(reminder);
      announce(text);
      reminder = setInterval(() => announce(`still ${text}`), SILENCE_MS);
    });
  } finally {
    clearInterval(reminder);
  }
}
