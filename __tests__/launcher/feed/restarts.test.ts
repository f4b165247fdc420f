import { Drains } from "../../../machines/agent/feed/drains";
import { followFeed } from "../../../machines/agent/feed/follow";
import { COMMANDS } from "../../../machines/launcher/commands";
import type { Command, LauncherClient } from "../../../machines/launcher/commands/command";
import type { Topic } from "../../../machines/runtime/feed/messages";
import type { Tables } from "../../../machines/runtime/feed/table";
import { LABELS } from "../../../machines/runtime/model/definition";
import { HOLDS, REPLICAS } from "../../../machines/runtime/feed/route-tables";
import type { ParamsOf, RequestName } from "../../../machines/protocol/requests";
import { ProtectedAgent, SECRET_FILE } from "../../agent/protection/protected-agent";
import { RunningLauncher } from "../daemon/running-launcher";
import { RoutedHost } from "../routes/routed-host";
import { agentJson, definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";

const [OLD, NEW] = ["web-1-20260101000000", "web-1-20260102000000"];
const DRAIN_SEC = 6;

let host: RunningLauncher;
let labels: Record<string, string>;
/** The router's handling of requests, with one entry for each change. */
let history: string[];
/** Until when the router and the task's agent see connections, and the agent busy ones, by `Clock.elapsed`. */
let busy: Record<Topic | "siblings", number>;

async function note(tables: Tables): Promise<void> {
  const replicas = tables.get(REPLICAS);
  const state = replicas?.get("web")?.includes(" ")
    ? "serves"
    : tables.get(HOLDS)?.has("web")
      ? "holds"
      : "503";
  if (replicas !== undefined && history[history.length - 1] !== state) history.push(state);
}

async function start(ports = "80"): Promise<void> {
  [host, history, busy] = [new RunningLauncher(), [], { routes: 0, network: 0, siblings: 0 }];
  labels = { [LABELS.routes]: `${DRAIN_SEC} ${ports}`, [LABELS.update]: "STOP_FIRST" };
  RoutedHost.prototype.setUpRouter.call(host);
  host.processes.run = async () => ({ code: 0, stdout: "", stderr: "" });
  host.onExecute = () => undefined;
  host.files.put(SECRET_FILE, "secret");
  host.files.put(`${host.paths.tasks}/web.routes`, 'web {"routes":[]}\n');
  host.files.put(`${host.paths.tasks}/web.amendment`, '{"address":{}}');
  host.install(definitionOf(OLD, labels));
  host.state = masterState([frameworkJson("old", taskJson(OLD, { healthy: true, labels }))], {
    slaves: [agentJson(1, { resources: { "format-7": 1 } })],
  });
  const agent = new ProtectedAgent("10.0.1.1", host);
  agent.files.put(`${host.paths.routerSettings}/secret`, "secret\n");
  for (const topic of ["routes", "network"] as const) {
    const drains = new Drains(host.clock, async (all) =>
      all.filter(({ onlyBusy }) => host.clock.elapsed() >= busy[onlyBusy ? "siblings" : topic]),
    );
    followFeed(agent.machine(), topic, [() => ({ apply: note })], undefined, { drains });
  }
  await host.start(30);
}

/** Sends a request that notifies the launcher's process. */
function ask<Name extends RequestName>(request: Name, params: ParamsOf<Name>): Promise<unknown> {
  host.launcherOfRequests = host.client;
  return host.request(request, params);
}

const restart = () => ask("restart-replica", { replica: "web-1" });

/** Runs a command that notifies the launcher's process. */
function run(name: string, ...args: string[]): Promise<unknown> {
  const [command, launcher] = [COMMANDS[name] as Command, host.client as LauncherClient];
  return host.run(name, { ...command, run: (context) => command.run({ ...context, launcher }, args) }, args);
}

async function update(): Promise<void> {
  host.install(definitionOf(NEW, { ...labels, [LABELS.definition]: "h2" }));
  await host.client?.reload("web");
  await host.clock.pass(60, () => host.tornDown.length > 0);
}

async function addTask(id: string, more: Parameters<typeof taskJson>[1]): Promise<void> {
  host.add(frameworkJson("new", taskJson(id, { labels, address: "10.32.0.3", ...more })));
  await host.pass(5);
}

/** How long something takes while connections stay open for these seconds. */
async function secondsOf(
  work: () => Promise<unknown>,
  routes: number,
  network: number,
  siblings = 0,
): Promise<number> {
  const began = host.clock.elapsed();
  busy = { routes: began + routes, network: began + network, siblings: began + siblings };
  await work();
  return Math.floor(host.clock.elapsed() - began);
}

describe.each([
  ["an update", update, NEW, { hash: "h2" }],
  ["a restart", restart, OLD, {}],
])("%s", (_, change, next, version) => {
  it.each([
    ["for nothing without requests", "80", 0, 99, 0],
    ["for the last request", "80", 2, 0, 2],
    ["at most for drainSec", "80", 99, 0, DRAIN_SEC],
    ["for the clients of a published port", "80,tcp/5432", 0, 3, 3],
  ])("waits %s", async (_title, ports, routes, network, expected) => {
    await start(ports);

    expect([await secondsOf(change, routes, network), host.tornDown]).toEqual([expected, ["old"]]);
  });

  it.each([
    [3, 3],
    [99, DRAIN_SEC],
  ])("gives another task's request of %i s at the only replica %i s", async (siblings, expected) => {
    await start();

    expect(await secondsOf(change, 0, 99, siblings)).toBe(expected);
  });

  it("has the router hold requests until the next task serves", async () => {
    await start();
    await change();
    await addTask(next, { ...version, healthy: true });

    expect(history).toEqual(["serves", "holds", "serves"]);
  });
});

test.each([0.1, 0.3])(
  "an old task ends the moment that its successor is steady, %d s after a tick",
  async (offset) => {
    await start();
    labels = { [LABELS.routes]: `${DRAIN_SEC} 80` };
    host.install(definitionOf(OLD, labels));
    host.install(definitionOf(NEW, { ...labels, [LABELS.definition]: "h2" }));
    const since = host.clock.now() + offset;
    host.add(
      frameworkJson("new", taskJson(NEW, { labels, address: "10.32.0.3", hash: "h2", healthy: true, since })),
    );
    await host.client?.reload("web");
    await host.clock.pass(60, () => host.tornDown.length > 0);

    expect(host.tornDown).toEqual(["old"]);
    expect(host.clock.now() - since - host.periods.STABLE_SEC).toBeCloseTo(0.05, 1);
  },
);

test("a task waits for the clients of its fixed address if another replica takes new ones", async () => {
  await start();
  const other = "web-2-20260101000000";
  host.install(definitionOf(other, labels));
  await host.client?.reload("web");
  await addTask(other, { healthy: true });

  expect([await secondsOf(restart, 0, 3), history]).toEqual([3, ["serves"]]);
});

test.each([
  ["the time is up", () => host.pass(35)],
  ["the service is stopped", () => ask("stop", { name: "web" })],
  [
    "the next task crashes",
    () => addTask(OLD, { state: "TASK_STARTING" }).then(() => host.update("new", "TASK_FAILED")),
  ],
])("a hold ends when %s", async (_, happen) => {
  await start();
  await restart();
  await happen();
  await host.pass(1);

  expect(history).toEqual(["serves", "holds", "503"]);
});

test.each([
  ["crashes", async () => host.update("old", "TASK_FAILED")],
  ["is stopped", () => ask("stop", { name: "web" })],
  ["is removed", () => run("stop-service", "web")],
])("no request waits for a service that %s", async (_, happen) => {
  await start();
  await happen();
  await host.pass(1);

  expect(history).toEqual(["serves", "503"]);
});

test("a stop ends with the last request, also if the launcher's process is the first to end the task", async () => {
  await start();

  expect(await secondsOf(() => ask("stop", { name: "web" }), 2, 0)).toBeLessThan(DRAIN_SEC);
  expect(host.tornDown).toContain("old");
});
