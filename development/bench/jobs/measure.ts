import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LEADER } from "../large-cluster";
import { processorSec, ScriptedMachine, UNITS } from "../scripted-machine";
import { BusyCluster } from "./busy-cluster";
import { type JobFigures, JOBS, MINUTES } from "./jobs";

// Prints the figures of the jobs as JSON. jobs.ts runs it in namespaces of its own: measure.ts FOLDER
const [folder = ""] = process.argv.slice(2);

const FOLLOWER = "127.0.0.3";
const NAMES = Array.from({ length: JOBS }, (_, number) => `job${number}`);
const FILES = "opt/cdktf-mesos/launcher/jobs";

/** Starts the unit of the jobs on a master. They are due at each full minute after a time, in seconds since 1970. */
function startMaster(address: string, declared: number) {
  const machine = new ScriptedMachine(join(folder, address), [address]);
  machine.write("opt/cdktf-mesos/launcher/etc/launchers", "3\n");
  for (const name of NAMES) {
    const labels = Object.entries({ job: "1 60 600 UTC minutely", definition: "hash" }).map(
      ([key, value]) => ({ key: `cdktf-mesos:${key}`, value }),
    );
    machine.write(
      `${FILES}/${name}.json`,
      `${JSON.stringify({ name, task_id: { value: name }, labels: { labels } })}\n`,
    );
    machine.write(`${FILES}/${name}.job`, `hash ${declared} 1 60 600 UTC minutely\n`);
  }
  const log = machine.path("log");
  return {
    machine,
    unit: machine.start(`PATH=${__dirname}:$PATH exec "$LAUNCHER_ROOT/bin/run-jobs" 2>${log}`),
  };
}

/** Seconds until a master has asked all agents. */
async function censusSec(machine: ScriptedMachine): Promise<number> {
  const [file, begin] = [machine.path("run/cdktf-mesos/jobs/waits"), Date.now()];
  while (!existsSync(file) || readFileSync(file, "utf8") !== "\n") {
    if (Date.now() - begin > 60_000)
      throw new Error(`the census takes over a minute: ${readFileSync(machine.path("log"), "utf8")}`);
    await sleep(50);
  }
  return (Date.now() - begin) / 1000;
}

function successesOn(machine: ScriptedMachine): number {
  const records = NAMES.map((name) => machine.path(`${FILES}/${name}.runs`)).filter((file) =>
    existsSync(file),
  );
  return records.flatMap((file) => readFileSync(file, "utf8").match(/\tTASK_FINISHED\t/g) ?? []).length;
}

async function measure(): Promise<JobFigures> {
  const cluster = new BusyCluster();
  const firstMs = Math.ceil((Date.now() + 20_000) / 60_000) * 60_000;
  const masters = [LEADER, FOLLOWER].map((address) => startMaster(address, firstMs / 1000 - 1));
  const census = Math.max(...(await Promise.all(masters.map(({ machine }) => censusSec(machine)))));
  const processes = [
    new ScriptedMachine(join(folder, "plain"), [LEADER]).start(UNITS),
    ...masters.map(({ unit }) => unit),
  ];
  await sleep(Math.max(0, firstMs - Date.now()));

  const [before, censusRequests] = [processes.map(processorSec), cluster.agentRequests];
  await sleep(MINUTES * 60_000 - 1_000);
  const [view = 0, leader = 0, follower = 0] = processes.map(
    (one, index) => (processorSec(one) - (before[index] ?? 0)) / (MINUTES * 60),
  );
  return {
    ...{ view, leader, follower, censusSec: census, agentRequests: cluster.agentRequests - censusRequests },
    runs: cluster.runs.length,
    distinct: new Set(cluster.runs.map(({ info }) => info.task_id.value)).size,
    recorded: Math.min(...masters.map(({ machine }) => successesOn(machine))),
    latestSec: Math.max(...cluster.runs.map(({ statuses }) => (statuses[0]?.at ?? 0) % 60)),
  };
}

// The first process of a namespace ignores signals for which it has no handler. All other processes end with it.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
void measure().then((figures) => process.stdout.write(JSON.stringify(figures), () => process.exit()));
