import { spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { createInterface } from "node:readline";
import { attempt } from "../../../lib/contracts/attempt";
import type { Processes, RunOptions } from "./ports";

function spawned(
  program: string,
  args: readonly string[],
  options: RunOptions,
  ended: (code: number) => void,
) {
  const child = spawn(program, args, { env: { ...process.env, ...options.environment } });
  let isMissing = false;
  child.on("error", () => (isMissing = true));
  child.on("close", (code, signal) =>
    ended(isMissing ? 127 : (code ?? 128 + constants.signals[signal ?? "SIGKILL"])),
  );
  // A program may end before it has read its input.
  child.stdin.on("error", () => undefined).end(options.input);
  return child;
}

/** A process may end at any time. */
function argumentsOf(pid: string): string[] {
  return attempt(() => readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0")) ?? [];
}

export const nodeProcesses: Processes = {
  run(program, args, options = {}) {
    return new Promise((done) => {
      const output = { stdout: "", stderr: "" };
      const child = spawned(program, args, options, (code) => done({ code, ...output }));
      for (const stream of ["stdout", "stderr"] as const)
        child[stream].setEncoding("utf8").on("data", (text: string) => (output[stream] += text));
    });
  },
  start(program, args, options, to) {
    const child = spawned(program, args, options, (code) => to.ended(code));
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on("line", (line) => to.line(line));
    return { kill: (signal) => void child.kill(signal) };
  },
  find(prefixes) {
    const fits = (arg: string): boolean => prefixes.some((prefix) => arg.startsWith(prefix));
    return readdirSync("/proc")
      .filter((pid) => /^\d+$/.test(pid) && argumentsOf(pid).some(fits))
      .map((pid) => ({ kill: (signal) => void attempt(() => process.kill(Number(pid), signal)) }));
  },
};
