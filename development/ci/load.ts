import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

/** A shorter pause is often only a download, or the boot of a machine. */
const IDLE_SECONDS = 45;

/** Resolves once the whole computer has used half a core less than `cores` for `IDLE_SECONDS`, on average. */
export async function untilIdle(cores: number, signal: AbortSignal): Promise<void> {
  const idleSeconds = () => cpus().reduce((total, { times }) => total + times.idle, 0) / 1000;
  for (;;) {
    const before = idleSeconds();
    await sleep(IDLE_SECONDS * 1000, undefined, { signal });
    const busy = cpus().length - (idleSeconds() - before) / IDLE_SECONDS;
    if (busy <= Math.min(cores, cpus().length) - 0.5) return;
  }
}

/**
 * Begins to measure how busy this computer is. That includes the lab's machines, which the times of steps mostly miss.
 *
 * @returns a function that describes the time since then, given the processor seconds of all steps
 */
export function measureLoad(): (ofSteps: number) => string {
  const [began, before] = [performance.now(), busySeconds()];
  return (ofSteps) => {
    const [elapsed, busy] = [(performance.now() - began) / 1000, busySeconds() - before];
    const percent = (100 * busy) / elapsed / cpus().length;
    return (
      `the run took ${elapsed.toFixed(0)} s; its steps used ${ofSteps.toFixed(0)} s of processor time, ` +
      `and the whole computer ${busy.toFixed(0)} s (${percent.toFixed(0)} % busy)`
    );
  };
}

function busySeconds(): number {
  return (
    cpus().reduce((total, { times }) => total + times.user + times.nice + times.sys + times.irq, 0) / 1000
  );
}
