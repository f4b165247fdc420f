import { join, resolve } from "node:path";
import type { Findings } from "../goal";
import { inOwnNetwork } from "../own-network";
import { launcherFindings, type RestFigures, type SpeedFigures, type Trial } from "./launcher-report";
import { SCRIPTS_RELEASE } from "./launchers";

/** Numbers of tasks, each with its goal in percent of one processor. */
const AT_REST = [
  { tasks: 50, most: 1 },
  { tasks: 300, most: 3 },
  { tasks: 1000, most: 10 },
];

/** The scripts saturate two processors with this many tasks, so they get no more. */
const MOST_FOR_SCRIPTS = 300;

const STARTED = 50;

/** Measures the cost and the speed of the launcher, and of the scripts that it has replaced. */
export async function measureLauncher(program?: string): Promise<Findings> {
  const mesosMaster = program && resolve(program);
  const speedOf = (isOurs: boolean) =>
    run<SpeedFigures>({ kind: "speed", isOurs, tasks: STARTED, mesosMaster });
  const speed = { tasks: STARTED, ours: await speedOf(true), earlier: await speedOf(false) };
  const rest = [];
  for (const { tasks, most } of AT_REST) {
    const restOf = (isOurs: boolean) => run<RestFigures>({ kind: "rest", isOurs, tasks });
    const ours = await restOf(true);
    rest.push({ tasks, most, ours, earlier: tasks > MOST_FOR_SCRIPTS ? undefined : await restOf(false) });
  }
  process.stderr.write("\n");
  return launcherFindings({ release: SCRIPTS_RELEASE, isReal: mesosMaster !== undefined, rest, speed });
}

async function run<Figures>(trial: Trial): Promise<Figures> {
  const figures = await inOwnNetwork<Figures>(join(__dirname, "measure.ts"), [JSON.stringify(trial)]);
  process.stderr.write(".");
  return figures;
}
