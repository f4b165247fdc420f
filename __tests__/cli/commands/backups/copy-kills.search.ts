/**
 * Kills the transfer and the switch of `deploy --data-from`, with two volumes.
 *
 * A seed is the number of a moment. `SEEDS="$(seq 0 250)"` plays them all, and higher seeds play them with other faults.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../rootfs/sandbox";
import { seedsOr } from "../../../support/seeds";
import { type Copy, CopySite } from "./copy-site";
import type { Phase } from "./moments";
import { outputOf, signal } from "./site";

/** Each kind of copy, and about how many moments its phases have. */
const COPIES: readonly (readonly [Copy, Partial<Record<Phase, number>>])[] = [
  [{ hosts: ["one", "one"] }, { call: 15, pack: 24, switch: 130 }],
  [{ hosts: ["one", "one"], isInUse: false }, { pack: 24 }],
  [{ hosts: ["two", "three"] }, { call: 18, pack: 10, send: 10, unpack: 10, switch: 10 }],
];

const MOMENTS = COPIES.flatMap(([copy, phases]) =>
  (Object.entries(phases) as [Phase, number][]).flatMap(([phase, length]) =>
    Array.from({ length }, (_, at) => ({ copy, phase, at, length })),
  ),
);

const childrenOf = (pid: number): number[] =>
  (readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? []).map(Number);

/** Each gets the command, and the process that is held. The children of the command are its ssh. */
const FAULTS = Object.entries<(command: number, held: number) => void>({
  "Ctrl-C": (command) => signal(-command, "SIGINT"),
  "kill -9": (command) => signal(command, "SIGKILL"),
  "a broken connection": (command) => childrenOf(command).forEach((ssh) => signal(ssh, "SIGKILL")),
  "a cancelled job": (command) => [command, ...childrenOf(command)].forEach((one) => signal(one, "SIGKILL")),
  "kill -9 of the held process": (_, held) => signal(held, "SIGKILL"),
});

const cases = seedsOr([7, 15, 28, 39, 104, 136, 170, 204, 228, 243]).map((seed) => {
  const moment = MOMENTS[seed % MOMENTS.length] as (typeof MOMENTS)[0];
  // If one of two agents fails in the middle of the switch, the other has the copy.
  const faults =
    moment.phase === "switch" && new Set(moment.copy.hosts).size > 1 ? FAULTS.slice(0, -1) : FAULTS;
  const [name, strike] = faults[
    (seed + Math.floor(seed / MOMENTS.length)) % faults.length
  ] as (typeof FAULTS)[0];
  return { seed, ...moment, name, strike };
});

let site: CopySite;
beforeEach(() => void (site = new CopySite()));
afterEach(() => site.remove());

it.each(cases)(
  "seed $seed: staging has all of its old data or the whole copy after $name in $phase $at",
  async ({ copy, phase, at, length, strike }) => {
    const production = site.production();
    site.moments.holdAfter(phase, at);
    const { pid, ended } = site.copy(copy);
    let hasEnded = false;
    void ended.then(() => (hasEnded = true));
    await eventually(() => hasEnded || site.moments.held !== undefined);
    const { held } = site.moments;
    // A phase may become shorter, but if it has no moments, this test proves little.
    expect(held !== undefined || at > length / 2).toBe(true);

    if (held) strike(pid, held.pid);
    // The held process may outlive the command, and the locks.
    await sleep(200);
    site.moments.release();
    const run = await ended;
    await site.settled();

    const allowed = run.code === 0 ? /^db,files\n/ : /^(?:db,files|old,old)\n/;
    expect(`${site.staging().join()}\n${outputOf(run)}`).toMatch(allowed);
    expect(site.production()).toBe(production);
    expect(site.stopped()).toEqual([]);
    expect(site.leftovers()).toEqual([]);
  },
);
