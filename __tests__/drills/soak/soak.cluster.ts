// A cluster with routes, certificates and a job is left running, while all that its machines use is counted.
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { describeCluster, lab, type RunOptions } from "../harness";
import { mainProcess } from "../recovery/recoveries";
import { runsOn } from "../jobs/runs";
import { bash, LAUNCHER, runScript } from "../lab-cluster";
import { NOTES } from "../routes/declared";
import { crashReplica } from "../routes/events";
import { RoutedStack } from "../routes/routed-stack";
import { growths, levels, parseUsage, together, type Usage } from "./usage";

const USAGE = fs.readFileSync(path.join(__dirname, "usage.sh"), "utf8");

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
  samples: 60,
  sampleSec: 11,
  jobSec: 10,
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

/** `--hours` has at most two digits. */
const LONGEST_MINUTES = 100 * 60;

interface Soak extends Pace, RunOptions {
  readonly stack: RoutedStack;
}

describeCluster(
  {
    name: "soak",
    masters: 3,
    agents: 2,
    machines: lab({ onlyContainers: true }),
    start: async (place, options): Promise<Soak> => {
      const { hours } = options;
      const pace =
        hours === undefined ? FAST : { samples: 60 * hours, sampleSec: 60, jobSec: 60, periods: "" };
      return { ...options, ...pace, stack: await RoutedStack.start(place, options) };
    },
    deploy: { title: "an application with HTTPS and a job run", play: begin },
    check: ({ stack }) => stack.untilServing(),
    destroy: { title: "a destroy succeeds", play: ({ stack }) => stack.destroy() },
    stop: ({ stack }) => stack.balancer.close(),
  },
  (drill) => {
    drill(
      "stays-level",
      "descriptors, memory, processes, files and disk use do not grow, and the job keeps running",
      stayLevel,
      { limitMinutes: LONGEST_MINUTES },
    );
  },
);

async function begin({ stack, jobSec, periods }: Soak): Promise<void> {
  // Launchers read it when they start.
  for (const master of stack.cluster.masters)
    await runScript(master, `mkdir -p ${LAUNCHER}/etc && echo ${periods} >${LAUNCHER}/etc/periods`);
  await stack.deploy({ replicas: 2, jobSchedule: jobSec < 60 ? `*:*:0/${jobSec}` : "*:*" });
}

/** @throws Error with all that has grown */
async function stayLevel({ stack, samples, sampleSec, jobSec, source, print }: Soak): Promise<void> {
  const { all, masters, agents } = stack.cluster;
  const seen = new Map<LabMachine, Usage[]>(all.map((machine) => [machine, []]));
  const file = path.join(source, ".lab/usage.json");
  const launchers = async () =>
    (await Promise.all(masters.map((master) => mainProcess(master, "mesos-launcher"))))
      .map(Number)
      .join(", ");
  const first = await launchers();
  const began = Date.now();
  for (let sample = 1; sample <= samples; sample++) {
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
  expect(grown).toEqual([]);
  // On a busy machine, a late run makes up for several.
  const due = (samples * sampleSec) / jobSec;
  const runs = runsOn(agents, "tick").filter((run) => run.isComplete && run.began > began / 1000);
  if (runs.length < due / 2) throw new Error(`the job must have run about ${due} times, got ${runs.length}`);
}
