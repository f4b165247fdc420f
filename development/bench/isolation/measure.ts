import type { ChildProcess } from "node:child_process";
import { statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Policy, PolicyLink } from "../../../machines/launcher/protection/policies";
import { within } from "../../../simulation/lab/within";
import { AGENT, KernelAgent } from "../../kernel-agent/kernel-agent";
import { PORT, SIZE } from "../large-cluster";
import { MASTER } from "../launcher/bench-mesos";
import { memoryKiB, sharesOf } from "../measured-process";
import { printFigures } from "../own-network";
import { AmendingMaster } from "./amending-master";
import type { IsolationFigures, Setting, SettingFigures } from "./isolation-report";
import { RunningTasks } from "./running-tasks";
import { measureThroughput } from "./throughput";

// Prints the figures of the isolation as JSON. isolation.ts runs it in namespaces of its own: measure.ts FOLDER
const [folder = ""] = process.argv.slice(2);

/** Of each kind, in each setting. */
const CHANGES = 6;
/** One period of Mesos' heartbeats. */
const REST_SEC = 15;
const LIMIT_SEC = 120;
const STATE = "/run/cdktf-mesos-protection";

const names = Array.from({ length: SIZE }, (_, number) => `app${number}`);
const mesos = new RunningTasks(SIZE);
const master = new AmendingMaster(folder, mesos, names);
const agent = new KernelAgent(MASTER);
const agents = mesos.state.agents.length;

const own = mesos.tasksOn(AGENT).map(({ info, container, statuses }) => ({
  service: info.name,
  container,
  address: statuses[0]?.container?.address ?? "",
}));
/** All tasks link to the first task of the measured agent, so each change concerns it. */
const [db, client] = own as [(typeof own)[0], (typeof own)[0]];
/** The tasks that get a new link or restart, each once. */
const untouched = names.filter((name) => own.every(({ service }) => service !== name)).slice(10);

const link = (to: string, port = PORT): PolicyLink => ({ to, protocol: "tcp", port });

/** In a mixed cluster, the rules of each enforcing task list the addresses of all that report. Every agent has both kinds. */
function policiesIn(setting: Setting): Map<string, Policy> {
  const modeOf = (number: number) =>
    setting !== "mixed" ? setting : Math.floor(number / agents) % 2 === 0 ? "enforce" : "report";
  const others = (number: number) => [1, 10, 100].map((increment) => `app${(number + increment) % SIZE}`);
  return new Map(
    names.map((name, number) => [
      name,
      { mode: modeOf(number), links: [db.service, ...others(number)].map((to) => link(to)) },
    ]),
  );
}

/** Waits until the agent has loaded rules after a time, with this text in those of `db`. Returns when it was done with all containers. */
async function loadedAt(after: number, text = "table"): Promise<number> {
  const loaded = () => statSync(agent.path(`${STATE}/loaded/${db.container}`)).mtimeMs;
  await within(LIMIT_SEC, `rules with "${text}"`, () => {
    if (loaded() < after) throw new Error(`not loaded: ${master.log}`);
    return agent.run(db.service, 'nft list ruleset | grep --fixed-strings --count "$1"', text);
  });
  // The file follows the rules.
  await sleep(1000);
  return loaded();
}

/** @param change returns when it began, and an element that it adds to the rules of `db` */
async function secondsOf(change: (name: string) => Promise<[number, string]>): Promise<number[]> {
  const seconds: number[] = [];
  for (const name of untouched.splice(0, CHANGES)) {
    const [began, element] = await change(name);
    seconds.push(((await loadedAt(began, element)) - began) / 1000);
  }
  return seconds;
}

async function measureSetting(setting: Setting): Promise<SettingFigures> {
  const policies = policiesIn(setting);
  // The cluster starts with the first setting.
  const began = setting === "enforce" ? 0 : Date.now();
  master.preset(policies);
  await master.amend(policies);
  await loadedAt(began);
  const [launcher] = [...master.processes] as [ChildProcess];
  const [ofLauncher = 0, ofAgent = 0] = await sharesOf([[launcher], agent.followers()], () =>
    sleep(REST_SEC * 1000),
  );
  const linkSec = await secondsOf(async (name) => {
    const port = 10000 + names.indexOf(name);
    const { mode, links = [] } = policies.get(name) ?? {};
    policies.set(name, { mode, links: [...links, link(db.service, port)] });
    return [await master.amend(policies), `. tcp . ${port}`];
  });
  const startSec = await secondsOf(async (name) => {
    const before = mesos.launched.length;
    mesos.kill(name);
    return within(LIMIT_SEC, `the restart of ${name}`, (): [number, string] => {
      const task = mesos.launched[before];
      if (task === undefined) throw new Error(`not launched: ${master.log}`);
      return [task.at, `${task.address} . tcp . ${PORT}`];
    });
  });
  return {
    linkSec,
    startSec,
    launcher: ofLauncher,
    agent: ofAgent,
    memoryMiB: memoryKiB(launcher, "Rss") / 1024,
  };
}

async function measure(): Promise<IsolationFigures> {
  master.preset(policiesIn("enforce"));
  master.install()();
  await agent.start();
  for (const { service, address, container } of own) await agent.add(service, address, [1], { container });
  await within(LIMIT_SEC, "the takeover of all tasks", () => {
    if (!mesos.areAllActive) throw new Error(`not held: ${master.log}`);
  });
  const enforce = await measureSetting("enforce");
  const transfers = await measureThroughput(agent, {
    client: client.service,
    server: db.service,
    address: db.address,
  });
  const report = await measureSetting("report");
  return { agents, transfers, settings: { enforce, report, mixed: await measureSetting("mixed") } };
}

printFigures(measure().finally(() => agent.stop()));
