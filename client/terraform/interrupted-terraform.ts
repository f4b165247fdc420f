/** How Terraform is interrupted, and how the next command waits for it. */
import type { ChildProcess } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../../lib/contracts/attempt";
import { isAlive } from "../system/is-alive";
import { progress } from "../terminal/print";

/** File in a stack's folder with the process id of a Terraform that was interrupted and still runs. */
const STOPPING = ".terraform-stopping";

/** How long a command waits for such a Terraform, in milliseconds. After that, the lock of the state decides. */
const WAIT_MS = 120_000;

/**
 * Interrupts Terraform when the signal aborts. It gets only one SIGINT, because a second would make it exit without its state.
 *
 * @param child a Terraform that was started as `detached`, so that no signal of the terminal reaches it
 * @param folder in which it runs
 */
export function interruptOnAbort(child: ChildProcess, folder: string, signal: AbortSignal): void {
  const { pid } = child;
  if (pid === undefined) return;
  const file = path.join(folder, STOPPING);
  // The process may just have ended, and the folder may be gone. Neither must keep Terraform from stopping in order.
  const interrupt = () => {
    // to its whole group, as a terminal does: Terraform would leave the children of its scripts running
    attempt(() => process.kill(-pid, "SIGINT"));
    attempt(() => fs.writeFileSync(file, String(pid)));
    child.once("close", () => fs.rmSync(file, { force: true }));
  };
  signal.addEventListener("abort", interrupt);
  child.once("close", () => signal.removeEventListener("abort", interrupt));
}

/**
 * Becomes Terraform, with a relay behind each output. A relay that loses its reader discards the rest.
 * With a single `exec`, Terraform would inherit further copies of both pipes, and any process that outlives it would hold them open.
 */
const RELAYED = `
relay() { trap '' INT; cat 2>/dev/null || { "$@"; cat >/dev/null; }; }
interrupt() { [[ $(cat ${STOPPING} 2>/dev/null) == "$$" ]] || { echo $$ >${STOPPING}; kill -INT -- -$$; }; }
exec > >(relay interrupt) 2> >(relay true >&2)
exec "$@"`;

/**
 * Wraps a command line, so that Terraform stops in order if this process is killed.
 * Otherwise SIGPIPE would end it at its next line of output, even while it writes its state.
 */
export function survivingOurEnd(program: string, args: readonly string[]): [string, string[]] {
  return ["bash", ["--norc", "-c", RELAYED, "terraform", program, ...args]];
}

/** Waits until a Terraform that was interrupted in this folder has ended, and says so. */
export async function awaitStopped(folder: string, signal?: AbortSignal): Promise<void> {
  const pid = stoppingIn(folder);
  if (pid === undefined) return;
  progress(
    `${path.basename(folder)}: waiting for an interrupted Terraform (process ${pid}) to write its state`,
  );
  const end = performance.now() + WAIT_MS;
  while (stoppingIn(folder) !== undefined && !signal?.aborted && performance.now() < end) await sleep(100);
}

function stoppingIn(folder: string): number | undefined {
  const pid = Number(attempt(() => fs.readFileSync(path.join(folder, STOPPING), "utf8")));
  return isAlive(pid) ? pid : undefined;
}
