/**
 * `npm run seeds [-- COUNT [FIRST]]` plays many seeds on all cores, and `-- --seconds BUDGET` new ones for that long. `SEED=N npm run seeds`
 * prints the whole trace of one.
 */
import { randomInt } from "node:crypto";
import { availableParallelism } from "node:os";
import type { Result } from "./play";
import { playSeeds, report, seedsFrom } from "./seeds";

/** More than any computer plays. */
const SEEDS_PER_SECOND = 200;

const hasFailed = ({ violation }: Result): boolean => violation !== undefined;

async function replay(seed: number): Promise<boolean> {
  const results = await playSeeds([seed], { keepsTraces: true });
  for (const { trace, violation } of results)
    console.log([...trace, `seed ${seed}: ${violation ?? "passed"}`].join("\n"));
  return !results.some(hasFailed);
}

async function playMany(count: number, first: number, seconds = Infinity): Promise<boolean> {
  console.log(`playing ${seconds === Infinity ? `${count} seeds` : `for ${seconds} s`}, from seed ${first}`);
  const progress = (played: readonly Result[]): void => {
    if (played.length % 200 !== 0) return;
    const seeds = played.filter(hasFailed).map(({ seed }) => seed);
    console.error(`${played.length} seeds played; failed: ${seeds.join(", ") || "none"}`);
  };
  const results = await playSeeds(seedsFrom(first, count), {
    threads: availableParallelism(),
    progress,
    until: () => process.uptime() > seconds,
  });
  const failed = results.filter(hasFailed);
  if (failed[0] !== undefined) console.log(report(failed[0]));
  for (const { seed, violation } of failed.slice(1)) console.log(`seed ${seed}: ${violation}`);
  const hours = results.reduce((sum, { simulatedSec }) => sum + simulatedSec, 0) / 3600;
  const { user, system } = process.cpuUsage();
  const cost = `${((user + system) / 1000 / results.length).toFixed(0)} ms of processor time each`;
  console.log(
    `${failed.length} of ${results.length} seeds failed; ${hours.toFixed(0)} simulated hours, ${cost}`,
  );
  return failed.length === 0;
}

async function main(): Promise<number> {
  const { SEED } = process.env;
  const [count = "10000", first = SEED ?? "1"] = process.argv.slice(2);
  const budget = /^--seconds ([1-9]\d*)$/.exec(process.argv.slice(2).join(" "));
  if (budget !== null) {
    const seconds = Number(budget[1]);
    return (await playMany(SEEDS_PER_SECOND * seconds, randomInt(10_000, 2 ** 30), seconds)) ? 0 : 1;
  }
  if (!/^[1-9]\d*$/.test(count) || !/^\d+$/.test(first)) {
    console.error("usage: [SEED=N] npm run seeds [-- COUNT [FIRST] | -- --seconds BUDGET]");
    return 2;
  }
  return (await (SEED === undefined ? playMany(Number(count), Number(first)) : replay(Number(first))))
    ? 0
    : 1;
}

void main().then((code) => (process.exitCode = code));
