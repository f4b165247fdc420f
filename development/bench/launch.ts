import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_PERIODS } from "../../machines/runtime/model/periods";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { SHOP_VOLUMES } from "../../lib/sock-shop/shop-volumes";
import type { Findings } from "./goal";
import { launchTables, launchGoals } from "./launch-report";
import { launchOnce, type LaunchRun, type LaunchWay } from "./launch-run";
import { longestChain } from "./longest-chain";
import { medianOf } from "./median";
import { REPOSITORY } from "../repository";

const ROUNDS = 2;
const START_SEC = 3;

/** Measures how fast a launch is, in our way and in others, and with containers that start as slowly as real ones. */
export async function measureLaunch(): Promise<Findings> {
  const parallelism = recommendedParallelism();
  const ours = { name: `${parallelism} at once, ours`, parallelism, startDelaySec: 0 };
  const slow = {
    ...ours,
    name: `${parallelism} at once, starts of ${START_SEC} s`,
    startDelaySec: START_SEC,
  };
  const usual = { ...ours, name: "10 at once, as Terraform does by itself", parallelism: 10 };
  // as a script does that starts one when the previous one runs, and watches none of them
  const serial = { ...ours, name: "one after another, not watched", parallelism: 1, stableSec: 0 };
  // once is enough, because it waits more than it computes; it also fills the caches, because it comes first
  const once = await launchAlternately([serial], 1);
  const many = manyWays();
  const manyRuns = await launchAlternately(Object.values(many), 1);
  const chain = longestChain(SOCK_SHOP_SERVICES);
  const results = {
    runs: new Map([...(await launchAlternately([ours, usual, slow], ROUNDS)), ...once, ...manyRuns]),
    ours: ours.name,
    slow: slow.name,
    few: many.few.name,
    many: many.many.name,
    waves: many.waves.name,
    chain: {
      services: chain,
      fills: chain.filter((name) => SHOP_VOLUMES.includes(name)).length,
      startSec: START_SEC,
      stableSec: DEFAULT_PERIODS.CHECKED_SEC,
    },
  };
  return { details: launchTables(results), goals: launchGoals(results) };
}

/** Ways with independent tasks: few, many, and many at Terraform's default parallelism. */
function manyWays() {
  const way = (tasks: number, parallelism: number): LaunchWay => ({
    name: `${tasks} tasks, ${parallelism} at once, starts of ${START_SEC} s`,
    tasks,
    parallelism,
    startDelaySec: START_SEC,
  });
  return { few: way(10, 128), many: way(100, 128), waves: way(100, 10) };
}

/** Measures the ways alternately, A B A B, so that a slow moment of the machine affects all alike. Returns the median of each. */
async function launchAlternately(
  ways: readonly LaunchWay[],
  rounds: number,
): Promise<Map<string, LaunchRun>> {
  const runs = new Map(ways.map(({ name }): [string, LaunchRun[]] => [name, []]));
  for (let round = 0; round < rounds; round++) {
    for (const way of ways) runs.get(way.name)?.push(await launchOnce(way));
  }
  process.stderr.write("\n");
  return new Map([...runs].map(([name, list]) => [name, medianRun(list)]));
}

function medianRun(runs: readonly LaunchRun[]): LaunchRun {
  return {
    figures: medianOf(runs.map(({ figures }) => figures)),
    services: medianOf(runs.map(({ services }) => services)),
  };
}

/** Parallelism that the guide recommends for a deploy. */
function recommendedParallelism(): number {
  return numberIn("docs/deploy-to-mesos-using-cni.md", /cdktf deploy .*--terraform-parallelism (\d+)/);
}

function numberIn(file: string, pattern: RegExp): number {
  const [, number] = pattern.exec(readFileSync(join(REPOSITORY, file), "utf8")) ?? [];
  if (number === undefined)
    throw new Error(`${file} must hold ${pattern}; update development/bench/launch.ts`);
  return Number(number);
}
