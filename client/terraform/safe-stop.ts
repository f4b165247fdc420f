import { closeSync } from "node:fs";
import { constants } from "node:os";
import { isatty } from "node:tty";
import { oncePerInterrupt, onEndSignals } from "../terminal/interrupt";
import { progress } from "../terminal/print";

let watchesTerminals = false;

/** At its exit, Node restores the modes of each terminal, and dumps core if one was closed meanwhile. */
function closeLostTerminalsAtExit(): void {
  if (watchesTerminals) return;
  watchesTerminals = true;
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.once("exit", () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}

/** Keeps this process alive after a signal, so that Terraform can write its state. */
export class SafeStop {
  /** Prints a message for the user. A display of progress replaces it while it draws. */
  public tell: (text: string) => void = progress;
  /** The process of Terraform that is changing something, if any. */
  public applying?: number;
  /** The exit code that a shell would report for the first signal. */
  public exitCode?: number;
  private readonly controller = new AbortController();
  private readonly onInterrupt = oncePerInterrupt(() => this.stop());
  private readonly listener = (exitCode: number): void => {
    this.exitCode ??= exitCode;
    this.onInterrupt();
  };
  private readonly stopListening = onEndSignals(this.listener);

  constructor() {
    if (process.env.npm_lifecycle_event === "npx") this.followParent();
    closeLostTerminalsAtExit();
  }

  /** Aborts at the first signal. */
  public get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Gives signals their usual effect again. After one has come, they stay ignored: npx passes the same Ctrl-C on a little later. */
  public [Symbol.dispose](): void {
    if (!this.signal.aborted) this.stopListening();
  }

  /** npx passes SIGTERM on to a shell. If that is dash, it exits, and this process gets no signal. */
  private followParent(): void {
    const parent = process.ppid;
    const timer = setInterval(() => {
      if (process.ppid === parent) return;
      clearInterval(timer);
      if (!this.signal.aborted) this.listener(128 + constants.signals.SIGTERM);
    }, 200).unref();
  }

  private stop(): void {
    const isFirst = !this.signal.aborted;
    this.controller.abort();
    if (this.applying === undefined) return this.tell("stopping");
    this.tell(
      isFirst
        ? "stopping: Terraform ends its running work, and writes its state"
        : `Terraform is still stopping. To end it at once, which can leave machines that no state knows: kill -9 ${this.applying}`,
    );
  }
}

/**
 * Guards one command of Terraform in that way. Before and after it, signals have their usual effect.
 *
 * @throws Error if a signal has stopped it
 */
export async function untilStopped<T>(command: string, work: (stop: SafeStop) => Promise<T>): Promise<T> {
  using stop = new SafeStop();
  try {
    return await work(stop);
  } catch (error) {
    if (!isMereInterrupt(stop.signal, error)) throw error;
    throw new Error(`stopped in terraform ${command}; to continue, run this command again`, { cause: error });
  }
}

/** Terraform reports an interrupt as errors. Of these, only a state that it could not save matters. */
export function isMereInterrupt(signal: AbortSignal, error: unknown): boolean {
  return signal.aborted && !/errored\.tfstate|Failed to (?:save|persist) state/.test(String(error));
}
