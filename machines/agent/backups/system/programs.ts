/** Runs the programs of a backup. They read files and pipes directly, so no data passes through this process. */
import { type ChildProcess, spawn } from "node:child_process";
import { constants } from "node:os";
import type { Finished } from "../../../runtime/system/ports";

export interface Started {
  readonly child: ChildProcess;
  readonly ended: Promise<Finished>;
}

/** @param input a text, or an open file */
export function start(program: string, args: readonly string[], input: string | number = ""): Started {
  const child = spawn(program, args, { stdio: [typeof input === "number" ? input : "pipe", "pipe", "pipe"] });
  child.stdin?.on("error", () => undefined).end(input);
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name]?.setEncoding("utf8").on("data", (text: string) => (output[name] += text));
  const ended = new Promise<Finished>((done) => {
    child.on("error", ({ message }) => done({ code: 127, stdout: "", stderr: message }));
    child.on("close", (code, signal) =>
      done({ code: code ?? 128 + constants.signals[signal ?? "SIGKILL"], ...output }),
    );
  });
  return { child, ended };
}

export function run(program: string, args: readonly string[], input?: string | number): Promise<Finished> {
  return start(program, args, input).ended;
}
