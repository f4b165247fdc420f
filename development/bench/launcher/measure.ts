import { setTimeout as sleep } from "node:timers/promises";
import { RunningTasks } from "../isolation/running-tasks";
import { median } from "../median";
import { memoryKiB, sharesOf } from "../measured-process";
import { printFigures } from "../own-network";
import type { BenchMesos } from "./bench-mesos";
import type { RestFigures, SpeedFigures, Trial } from "./launcher-report";
import { LauncherMachine, STEADY_SEC } from "./launchers";
import { startRealMesos } from "./real-mesos";
import { SimulatedMesos } from "./simulated-mesos";

// Prints the figures of one trial as JSON. launcher.ts runs it in namespaces of its own: measure.ts FOLDER TRIAL
const [folder = "", trialText = ""] = process.argv.slice(2);
const trial = JSON.parse(trialText) as Trial;
const names = Array.from({ length: trial.tasks }, (_, number) => `app${number}`);

/** Two periods of Mesos' heartbeats. */
const REST_SEC = 30;
const LIMIT_SEC = 900;
const KILLS = 3;

/** Seconds until a condition holds. */
async function secondsUntil(machine: LauncherMachine, condition: () => unknown): Promise<number> {
  const begin = performance.now();
  const since = () => (performance.now() - begin) / 1000;
  while (!(await condition())) {
    if (since() > LIMIT_SEC) throw new Error(`not all tasks run after ${LIMIT_SEC} s: ${machine.log}`);
    await sleep(50);
  }
  return since();
}

/** A restart is the median of some tasks that have run for longer than `STEADY_SEC`. */
async function speed({ mesosMaster, tasks }: Trial): Promise<SpeedFigures> {
  const mesos: BenchMesos =
    mesosMaster === undefined ? new SimulatedMesos(tasks) : await startRealMesos(folder, mesosMaster);
  const machine = new LauncherMachine(folder, mesos, names);
  machine.install()();
  const startSec = await secondsUntil(machine, async () => (await mesos.running()).size === tasks);
  await sleep((STEADY_SEC + 2) * 1000);
  const restarts: number[] = [];
  for (const name of names.slice(0, KILLS)) {
    const before = (await mesos.running()).get(name);
    mesos.kill(name);
    restarts.push(
      await secondsUntil(machine, async () => ((await mesos.running()).get(name) ?? before) !== before),
    );
  }
  return { startSec, restartSec: median(restarts) };
}

/** The launcher has taken over tasks that run. */
async function atRest({ tasks }: Trial): Promise<RestFigures> {
  const mesos = new RunningTasks(tasks);
  const machine = new LauncherMachine(folder, mesos, names);
  machine.install()();
  await secondsUntil(machine, () => mesos.areAllActive);
  await sleep((STEADY_SEC + 2) * 1000);
  const [launcher] = [...machine.processes];
  if (launcher === undefined) throw new Error(`the launcher has ended: ${machine.log}`);
  const [share = NaN] = await sharesOf([[launcher]], () => sleep(REST_SEC * 1000));
  return { share, memoryMiB: memoryKiB(launcher, "Rss") / 1024 };
}

printFigures(trial.kind === "rest" ? atRest(trial) : speed(trial));
