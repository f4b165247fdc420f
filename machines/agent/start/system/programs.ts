/** Runs the machine's programs, for what Node cannot do itself. */
import { spawn, spawnSync } from "node:child_process";
import { writeSync } from "node:fs";
import { resolve } from "node:path";

/** The folder of our programs that stay beside a task. */
export const OWN = resolve(__dirname, "../images/bin");

/** An argument of a command. The program gets an open file in place of a descriptor, by a path that no link can change. */
export type Argument = string | { readonly descriptor: number };

/** Newer versions of util-linux, as in Debian 13, mount with move_mount(2), which does not follow those paths. See ENVIRONMENT in mount(8). */
const ENVIRONMENT = { PATH: process.env.PATH, LIBMOUNT_FORCE_MOUNT2: "always" };

const FIRST_FILE = 3;

/** Prints a line to the task's log. */
export function say(line: string): void {
  writeSync(2, `${line}\n`);
}

function call(argv: readonly Argument[], stdio: readonly ("pipe" | "inherit" | "ignore")[], input?: Buffer) {
  const files: number[] = [];
  const [program = "", ...args] = argv.map((arg) =>
    typeof arg === "string" ? arg : `/proc/self/fd/${FIRST_FILE + files.push(arg.descriptor) - 1}`,
  );
  const result = spawnSync(program, args, { stdio: [...stdio, ...files], env: ENVIRONMENT, input });
  if (result.status === null)
    throw new Error(`cannot run ${program}: ${result.error?.message ?? result.signal}`);
  return { ...result, program };
}

/** Runs a program that prints its own errors to the task's log. @throws Error if it fails */
export function run(argv: readonly Argument[], input?: Buffer): void {
  const { status, program } = call(argv, [input ? "pipe" : "ignore", "inherit", "inherit"], input);
  if (status !== 0) throw failure(program);
}

/** Like `run`, but returns the output. */
export function outputOf(...argv: string[]): string {
  const { status, program, stdout } = call(argv, ["ignore", "pipe", "inherit"]);
  if (status !== 0) throw failure(program);
  return stdout.toString();
}

/** The errors that a program prints if it fails; undefined if it succeeds. */
export function problemOf(...argv: string[]): string | undefined {
  const { status, stderr } = call(argv, ["ignore", "ignore", "pipe"]);
  return status === 0 ? undefined : stderr.toString().trim();
}

/** The program has said why. */
function failure(program: string): Error {
  return new Error(`starting the task: ${program} has failed`);
}

export function mount(...argv: Argument[]): void {
  run(["mount", "--no-canonicalize", ...argv]);
}

/** Locks an open file until this process closes it. @returns false if `--nonblock` has found it locked */
export function lock(descriptor: number, ...options: "--nonblock"[]): boolean {
  const { status } = spawnSync("flock", [...options, "3"], {
    stdio: ["ignore", "ignore", "inherit", descriptor],
  });
  if (status !== 0 && options.length === 0) throw failure("flock");
  return status === 0;
}

/** Starts one of our programs that goes on until the container ends. It gets these files from descriptor 3 on. */
export function leaveRunning(name: string, args: readonly (string | number)[], ...files: number[]): void {
  spawn(`${OWN}/${name}`, args.map(String), {
    stdio: ["ignore", "ignore", "ignore", ...files],
    cwd: "/",
  }).unref();
}
