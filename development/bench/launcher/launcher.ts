import { join, resolve } from "node:path";
import type { Findings } from "../goal";
import { inOwnNetwork } from "../own-network";
import { launcherFindings, type RestFigures, type SpeedFigures, type Trial } from "./launcher-report";

/** Numbers of tasks, each with its goal in percent of one processor. */
const AT_REST = [
  { tasks: 50, most: 1 },
  { tasks: 1000, most: 3 },
];

const STARTED = 50;

/** Measures the cost and the speed of the launcher. */
export async function measureLauncher(program?: string): Promise<Findings> {
  const mesosMaster = program && resolve(program);
  const speed = {
    tasks: STARTED,
    ...(await run<SpeedFigures>({ kind: "speed", tasks: STARTED, mesosMaster })),
  };
  const rest = [];
  for (const { tasks, most } of AT_REST)
    rest.push({ tasks, most, ...(await run<RestFigures>({ kind: "rest", tasks })) });
  process.stderr.write("\n");
  return launcherFindings({ isReal: mesosMaster !== undefined, rest, speed });
}

async function run<Figures>(trial: Trial): Promise<Figures> {
  const figures = await inOwnNetwork<Figures>(join(__dirname, "measure.ts"), [JSON.stringify(trial)]);
  process.stderr.write(".");
  return figures;
}
