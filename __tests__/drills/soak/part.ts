import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../tools/simulation/lab";
import { within } from "../../../tools/simulation/lab/within";
import type { Interrupt } from "../../../tools/terminal/interrupt";
import { served } from "../cluster-state";
import { mainProcess } from "../recovery/recoveries";
import { runsOn } from "../jobs/runs";
import { bash, LAUNCHER, runScript } from "../lab-cluster";
import { type Part, playInLab, type Run, type RunOptions } from "../part";
import { NAMES } from "../routes/declared";
import { crashReplica } from "../routes/events";
import { RoutedStack } from "../routes/routed-stack";
import { repairLeak } from "./repaired-leak";
import { growths, levels, parseUsage, together, type Usage } from "./usage";

const LEVEL = {
  name: "stays-level",
  title: "descriptors, memory, processes, files and disk use do not grow",
};

/** A cluster with routes, certificates and a job that is left running, while all that its machines use is counted. */
export const SOAK: Part = { drills: [LEVEL], play };

const USAGE = fs.readFileSync(path.join(__dirname, "usage.sh"), "utf8");
const NOTES = `https://${NAMES.notes}/`;

/** How fast things happen. */
interface Pace {
  readonly samples: number;
  readonly sampleSec: number;
  readonly jobSec: number;
  /** Lines for the launcher's `etc/periods`. */
  readonly periods: string;
}

/** Eleven minutes, in which the job runs as often as one of every five minutes does in five hours. Samples catch it in each of its phases. */
const FAST: Pace = {
  ...{ samples: 60, sampleSec: 11, jobSec: 10 },
  periods: "VIEW_SEC=1 TICK_SEC=1 GAP_SEC=1 AGAIN_SEC=3 STEADY_SEC=5 LEAVING_SEC=30",
};

/** Amounts that each master must have. */
const WATCHED = [
  "descriptors of mesos-master.service",
  "descriptors of mesos-launcher.service",
  "memory of mesos-launcher.service",
];

/** A replica crashes after this many samples. */
const CRASH_SAMPLES = 6;

function play(options: RunOptions): Promise<Run> {
  const { hours } = options;
  const pace = hours === undefined ? FAST : { samples: 60 * hours, sampleSec: 60, jobSec: 60, periods: "" };
  return playInLab(options, async (place) => {
    const { interrupt, step, keepLogsOfFailure } = place;
    const stack = await RoutedStack.start(place, options);
    try {
      if (await step("an application with HTTPS and a job run", () => begin(stack, pace))) {
        await step(LEVEL.title, () => stayLevel(stack, pace, { ...options, interrupt }));
        await step("the job has kept running, and the application answers", () => stillWorks(stack, pace));
        await step("a deploy repairs masters that have run out of descriptors", () => repairLeak(stack));
      }
      await keepLogsOfFailure();
      await step("a destroy succeeds", () => stack.destroy());
    } finally {
      stack.balancer.close();
    }
  });
}

async function begin(stack: RoutedStack, { jobSec, periods }: Pace): Promise<void> {
  // Launchers read it when they start.
  for (const master of stack.cluster.masters)
    await runScript(master, `mkdir -p ${LAUNCHER}/etc && echo ${periods} >${LAUNCHER}/etc/periods`);
  await stack.deploy({ replicas: 2, jobSchedule: jobSec < 60 ? `*:*:0/${jobSec}` : "*:*" });
  await stack.expect(NOTES, 200);
}

/** @throws Error with all that has grown */
async function stayLevel(
  stack: RoutedStack,
  { samples, sampleSec }: Pace,
  { source, print, interrupt }: RunOptions & { readonly interrupt: Interrupt },
): Promise<void> {
  const { all, masters, agents } = stack.cluster;
  const seen = new Map<LabMachine, Usage[]>(all.map((machine) => [machine, []]));
  const file = path.join(source, ".lab/usage.json");
  const launchers = async () =>
    (await Promise.all(masters.map((master) => mainProcess(master, "mesos-launcher"))))
      .map(Number)
      .join(", ");
  const first = await launchers();
  const began = Date.now();
  for (let sample = 1; sample <= samples && !interrupt.happened; sample++) {
    await sleep(Math.max(0, began + sample * sampleSec * 1000 - Date.now()));
    for (const [machine, usages] of seen) usages.push(parseUsage((await bash(machine, USAGE)).stdout));
    fs.writeFileSync(file, JSON.stringify([...seen].map(([{ address }, usages]) => ({ address, usages }))));
    await stack.expect(NOTES, 200);
    if (sample % CRASH_SAMPLES === 1) await crashReplica(stack);
    if (sample % 10 === 0) print(`        ${sample} of ${samples} samples are in ${file}`);
  }
  // A launcher that has restarted would hide its leaks.
  const last = await launchers();
  if (last !== first) throw new Error(`the launchers' processes ${first} must keep running, got ${last}`);
  for (const master of masters) {
    for (const key of WATCHED) {
      const [early, late] = levels(seen.get(master) ?? [], key);
      print(`        ${key} on ${master.address}: ${early} at first, and ${late} now`);
      if (early === 0) throw new Error(`the samples of ${master.address} must have the ${key}, got none`);
    }
  }
  const grownOn = (name: string, machines: readonly LabMachine[]) =>
    growths(together(machines.map((machine) => seen.get(machine) ?? []))).map((one) => `${name}: ${one}`);
  const grown = [
    ...masters.flatMap((master) => grownOn(master.address, [master])),
    ...grownOn("agents", agents),
  ];
  if (grown.length > 0) throw new Error(grown.join("; "));
}

/** On a busy machine, a late run makes up for several. */
async function stillWorks(stack: RoutedStack, { samples, sampleSec, jobSec }: Pace): Promise<void> {
  const due = (samples * sampleSec) / jobSec;
  const runs = runsOn(stack.cluster.agents, "tick").filter(({ isComplete }) => isComplete);
  if (runs.length < due / 2) throw new Error(`the job must have run about ${due} times, got ${runs.length}`);
  await within(180, "both replicas", async () => {
    const { state } = await stack.cluster.leading();
    if (served(state).notes !== 2) throw new Error("one is missing");
  });
  await stack.expect(NOTES, 200);
}
