import { setTimeout as sleep } from "node:timers/promises";
import { progress } from "../../terminal/print";
import { isAlive } from "../../system/is-alive";
import type { Outcome } from "../ssh/machine";
import { report } from "./report";
import { terraformPid } from "./terraform-run";

/** Long enough for a reboot. */
const TRIES = 20;
const PAUSE_SEC = 10;

/** Repeats some work while its connection is lost. @param machine for the message, such as "the agent" */
export async function whileRebooting(machine: string, work: () => Promise<Outcome>): Promise<Outcome> {
  for (let tries = 1; ; tries++) {
    const outcome = await work();
    if (!outcome.isLost || tries === TRIES || !isAlive(terraformPid())) return outcome;
    if (outcome.failure) progress(outcome.failure.message);
    report({ text: `trying again in ${PAUSE_SEC} s, as ${machine} may be rebooting`, isOfConnection: true });
    await sleep(PAUSE_SEC * 1000);
  }
}
