import { once } from "node:events";
import { constants } from "node:os";
import type { ChildProcess } from "node:child_process";
import { progress } from "./print";

/** Handling of Ctrl-C and SIGTERM during a rehearsal. */
export interface Interrupt {
  /** Whether the user has asked to end the rehearsal. */
  readonly happened: boolean;
  /** Sends interrupts to a running command too; the rehearsal waits for it to end. */
  passTo(child: ChildProcess): void;
  /** Waits for the next interrupt, which then ends only this wait and not the rehearsal. */
  wait(): Promise<void>;
  /** Stops listening, so that signals have their usual effect again. */
  stop(): void;
}

/**
 * Time in which signals count as one Ctrl-C, in milliseconds: the terminal sends it to all processes, and npm and npx
 * pass it on again.
 */
const SAME_INTERRUPT_MS = 500;

/** Makes a signal listener that calls `interrupt` only once for each Ctrl-C. */
export function oncePerInterrupt(interrupt: () => unknown): () => void {
  let last = -Infinity;
  return () => {
    const isNew = performance.now() - last > SAME_INTERRUPT_MS;
    last = performance.now();
    if (isNew) interrupt();
  };
}

/** Calls a function at Ctrl-C, SIGTERM and a closed terminal, with the exit code for that. Returns the function that ends this. */
export function onEndSignals(listener: (exitCode: number) => void): () => void {
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  const call = (signal: NodeJS.Signals) => listener(128 + constants.signals[signal]);
  for (const signal of signals) process.on(signal, call);
  return () => signals.forEach((signal) => process.off(signal, call));
}

/** Makes these signals end the process at once, with a last line for the user. */
export function exitAtEndSignals(line: string): void {
  onEndSignals((exitCode) => {
    progress(line);
    process.exit(exitCode);
  });
}

/** Waits for a program. If a signal has ended it, the exit code is 128 plus the signal's number, as in shells. */
export async function exitOf(child: ChildProcess): Promise<number> {
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}

/** A signal that aborts at the first Ctrl-C. A second one ends this process, as usual. */
export function abortOnInterrupt(): AbortSignal {
  const interrupt = new AbortController();
  const listener = () => {
    interrupt.abort();
    // The timer also delays the exit, during which the same interrupt would change the exit code.
    setTimeout(() => process.off("SIGINT", listener), SAME_INTERRUPT_MS);
  };
  process.on("SIGINT", listener);
  return interrupt.signal;
}

/** Listens for interrupts until it is stopped. */
export function onInterrupt(): Interrupt {
  let happened = false;
  let child: ChildProcess | undefined;
  let endWait: (() => void) | undefined;
  const listener = oncePerInterrupt(() => {
    if (endWait !== undefined) return endWait();
    happened = true;
    child?.kill("SIGINT");
  });
  process.on("SIGINT", listener).on("SIGTERM", listener);
  return {
    get happened() {
      return happened;
    },
    passTo: (next) => (child = next),
    wait: async () => {
      await new Promise<void>((resolve) => (endWait = resolve));
      endWait = undefined;
    },
    stop: () => void process.off("SIGINT", listener).off("SIGTERM", listener),
  };
}
