/**
 * Keeps a synth from changing the stacks while another command uses them. A saved plan runs the scripts in its stack's folder,
 * and a synth replaces these.
 *
 * A process first writes a file of its own into the output folder, and then looks for those of others. So of two that start at
 * once, at least one sees the other. The file of a process that has ended does not count.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { program } from "commander";
import { attempt } from "../../lib/contracts/attempt";
import { exists } from "../../lib/contracts/existence";
import { readJson } from "../../lib/contracts/text-file";
import { progress } from "../terminal/print";
import { startOf } from "../system/is-alive";

/** A synth needs the folder for itself. Any number of commands may use the stacks, because Terraform locks their states. */
export type Purpose = "synth" | "use";

/** The content of such a file. */
interface Holder {
  readonly pid: number;
  /** Tells the process from a later one with the same id. */
  readonly started?: string;
  readonly purpose: Purpose;
  /** Its name for people. */
  readonly command: string;
}

/** A synth is refused, because another command uses the stacks. */
export class FolderInUse extends Error {}

const PREFIX = ".held-";

/** How long a synth waits for a command that may be about to exit, in milliseconds. */
const GRACE_MS = 3000;

/**
 * Locks an output folder. It waits for the synth of another command.
 *
 * @returns the function that releases it
 * @throws FolderInUse if it is for a synth, and another command uses the stacks
 */
export function lockFolder(output: string, purpose: Purpose): () => void {
  const end = performance.now() + GRACE_MS;
  for (let hasTold = false; ;) {
    const release = writeLockFile(output, {
      pid: process.pid,
      purpose,
      command: program.args[0] ?? "a command",
    });
    const others = otherHolders(output).filter((one) => purpose === "synth" || one.purpose === "synth");
    if (others.length === 0) return release;
    release();
    const user = others.find((one) => one.purpose === "use");
    if (performance.now() > end) {
      if (user !== undefined) {
        throw new FolderInUse(
          `${user.command} (process ${user.pid}) is using the stacks in ${path.relative(".", output)}, and a synth would change their files; ` +
            "wait until it has ended, or stop it. It may be waiting for your answer in another terminal",
        );
      }
      if (!hasTold) progress("waiting for the synth of another command");
      hasTold = true;
    }
    // of random length, so that two processes do not meet again
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50 + Math.random() * 200);
  }
}

/** Output folders that this process uses until it exits. */
const used = new Set<string>();

/** Keeps other commands from synthesizing into an output folder, until this process exits. */
export function useFolder(output: string): void {
  if (used.has(path.resolve(output)) || !exists(output)) return;
  process.once("exit", lockFolder(output, "use"));
  used.add(path.resolve(output));
}

/**
 * Does the same for a Terraform, which outlives a command that is killed.
 *
 * @returns the function to call when it has ended
 */
export function useFolderFor(output: string, pid: number): () => void {
  return writeLockFile(output, { pid, purpose: "use", command: "Terraform" });
}

function writeLockFile(output: string, holder: Omit<Holder, "started">): () => void {
  const file = path.resolve(output, `${PREFIX}${holder.pid}-${holder.purpose}`);
  fs.writeFileSync(file, JSON.stringify({ ...holder, started: startOf(holder.pid) }));
  return () => fs.rmSync(file, { force: true });
}

/** The other processes that lock a folder. It removes the files of those that have ended. */
function otherHolders(output: string): Holder[] {
  const files = fs.readdirSync(output).filter((name) => name.startsWith(PREFIX));
  return files.flatMap((name) => {
    // A file that is still being written does not count: its process has yet to look for others.
    const holder = attempt(() => readJson<Holder>(path.join(output, name)));
    if (holder === undefined || holder.pid === process.pid) return [];
    if (holder.started !== undefined && startOf(holder.pid) === holder.started) return holder;
    fs.rmSync(path.join(output, name), { force: true });
    return [];
  });
}
