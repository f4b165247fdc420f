import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { PORT } from "../large-cluster";
import { memoryKiB, sharesOf } from "../measured-process";
import { printFigures } from "../own-network";
import { connectAgents } from "./confirming-agents";
import { CountingMesos } from "./counting-mesos";
import type { ByUnit, Figures, Trial } from "./figures";
import { AGENT, MeasuredAgent } from "./measured-agent";
import { RoutedMaster } from "./routed-master";

// Prints the figures of one trial as JSON. agents.ts runs it in namespaces of its own: measure.ts FOLDER TRIAL
const [folder = "", trialText = ""] = process.argv.slice(2);
const trial = JSON.parse(trialText) as Trial;

/** The numbers of the tasks that change. None of them is on the measured agent, which has a task with a link to each. */
const CHANGED = [1, 7];
/** The default time for open requests. */
const DRAIN_SEC = 5;
/** The longest period of an agent's loops. For as long, it also reads the refusals of new containers more often. */
const REST_SEC = 40;
/** In the leader's trial, a task fails this often. */
const FAILURE_SEC = 15;
const LIMIT_SEC = 120;

const names = Array.from({ length: trial.tasks }, (_, number) => `app${number}`);
const labelsOf = (number: number) => ({
  routes: `${DRAIN_SEC} ${PORT}`,
  names: `group${number % trial.agents} app${number}`,
});
const mesos = new CountingMesos(trial.tasks, trial.agents, labelsOf);
const master = new RoutedMaster(`${folder}/master`, mesos, names);
const agent = new MeasuredAgent(`${folder}/agent`, trial.group);

function until(what: string, isMet: () => unknown): Promise<void> {
  return within(LIMIT_SEC, what, async () => {
    if (!(await isMet())) throw new Error(`the launcher's log ends with:\n${master.log}`);
  });
}

const get = async (path: string) =>
  (await fetch(`http://${AGENT}${path}`, { headers: { connection: "close" } })).text();
const configuration = async () => (await get("/.well-known/cdktf-mesos/state")).split(" ")[1];
const has = (file: string, text: string) => readFileSync(`/run/${file}`, "utf8").includes(text);

async function start(): Promise<void> {
  createServer((_, response) => response.end()).listen(PORT);
  mesos.run = master.path("run");
  master.launch(names);
  await until("the takeover of all tasks", () => mesos.areAllActive && master.read("run/mesos-routes/lag"));
  const own = mesos.tasksOn(AGENT);
  agent.start(own);
  await until("the agent's rules", () =>
    own.every(({ container }) => has(`cdktf-mesos-protection/loaded/${container}`, "yes")),
  );
  await until("the agent's certificates", () => has("mesos-router/private/certificates.list", " app0."));
  await until("the agent's router", configuration);
  const others = mesos.state.agents.map(({ address }) => address).filter((one) => one !== AGENT);
  await connectAgents(master.host, others);
  await until("the end of the agent's start", async () =>
    Object.values((await costOf(() => sleep(1000))).usedSec).every((used) => used < 0.1),
  );
}

/** Returns the mean time for which an old task outlives the start of its healthy successor, without that for open requests. */
async function updateTasks(): Promise<number> {
  let waitSec = 0;
  for (const [index, number] of CHANGED.entries()) {
    await master.deploy(`app${number}`, labelsOf(number));
    await until(`the update of app${number}`, () => mesos.ended[index]);
    const { at = NaN, address } = mesos.launched[index] ?? {};
    if (!has("mesos-router/copies", `app${number} ${address} `))
      throw new Error(`the router lacks the new app${number}`);
    waitSec += ((mesos.ended[index] ?? NaN) - at) / 1000 - DRAIN_SEC;
  }
  return waitSec / CHANGED.length;
}

async function changeRoutes(): Promise<void> {
  for (const number of CHANGED) {
    const before = await configuration();
    await master.deploy(`app${number}`, labelsOf(number), "/changed");
    await until(`the new route of app${number}`, async () => (await configuration()) !== before);
    // The follower looks for it too.
    await sleep(1500);
  }
}

async function queryMetrics(): Promise<void> {
  if (!(await get(":6781/agent")).includes("mesos_route_copies"))
    throw new Error("the metrics lack the routes");
}

const each = (units: ByUnit, figure: (value: number, unit: string) => number): ByUnit =>
  Object.fromEntries(Object.entries(units).map(([unit, value]) => [unit, figure(value, unit)]));

async function costOf<Result>(action: () => Promise<Result>) {
  const [before, begin] = [agent.usedSec(), performance.now()];
  const result = await action();
  const usedSec = each(agent.usedSec(), (after, unit) => after - (before[unit] ?? 0));
  return { result, usedSec, seconds: (performance.now() - begin) / 1000 };
}

const TRIALS: { [Kind in keyof Figures]: () => Promise<Figures[Kind]> } = {
  async agent() {
    const settled = sleep(REST_SEC * 1000);
    // Each end of a task needs a view of the launcher and a request of the agent to arrive.
    const update = await costOf(async () => sleep(4000, await updateTasks()));
    const route = await costOf(changeRoutes);
    await settled;
    const rest = await costOf(() => sleep(REST_SEC * 1000));
    const memory = agent.memory();
    const metrics = await costOf(queryMetrics);
    const restShare = each(rest.usedSec, (used) => used / rest.seconds);
    const beyondRest = ({ usedSec, seconds }: Omit<typeof rest, "result">, times = CHANGED.length) =>
      each(usedSec, (used, unit) => (used - seconds * (restShare[unit] ?? 0)) / times);
    return {
      restShare,
      memory,
      monitoredMemory: agent.memory(),
      waitSec: update.result,
      routeSec: beyondRest(route),
      updateSec: beyondRest(update),
      metricsSec: beyondRest(metrics, 1),
    };
  },
  async small() {
    const [waitSec, memory] = [await updateTasks(), agent.memory()];
    await queryMetrics();
    return { waitSec, memory, monitoredMemory: agent.memory() };
  },
  async leader() {
    const [launcher] = [...master.processes] as [ChildProcess];
    const counted = mesos.requestsDuring(async () => {
      for (const number of CHANGED) await sleep(FAILURE_SEC * 1000, mesos.kill(`app${number}`));
    });
    const [launcherShare = NaN] = await sharesOf([[launcher]], () => counted);
    if (mesos.launched.length !== CHANGED.length)
      throw new Error(`not all tasks have restarted: ${master.log}`);
    return { launcherShare, launcherMiB: memoryKiB(launcher, "Rss") / 1024, requests: await counted };
  },
};

printFigures(
  start()
    .then<object>(TRIALS[trial.kind])
    .catch((cause: unknown) => {
      throw new Error(`the agent's log ends with:\n${agent.log}`, { cause });
    }),
);
