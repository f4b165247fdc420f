import { followFeed } from "../../../machines/agent/feed/follow";
import { COMMANDS } from "../../../machines/launcher/commands";
import type { Command } from "../../../machines/launcher/commands/command";
import { laggardsFile } from "../../../machines/launcher/feed/laggards";
import { LABELS } from "../../../machines/runtime/model/definition";
import { REPLICAS } from "../../../machines/runtime/feed/route-tables";
import { ProtectedAgent, SECRET_FILE } from "../../agent/protection/protected-agent";
import { RunningLauncher } from "../daemon/running-launcher";
import { AWAIT_ROUTES, LEAVE_ROUTES } from "../routes/awaited-routes";
import { RoutedHost } from "../routes/routed-host";
import { agentJson, definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";

const [OLD, NEW] = ["web-1-20260101000000", "web-1-20260102000000"];
const DRAIN_SEC = 6;
const labels = { [LABELS.routes]: `${DRAIN_SEC} 80` };

let host: RunningLauncher;
/** The replicas that the routers have last applied. */
let served: string | undefined;

/** A cluster with an agent for each router. One takes these seconds for a change, or does not follow the leader. */
async function start(...routers: (number | "absent")[]): Promise<void> {
  host = new RunningLauncher();
  RoutedHost.prototype.setUpRouter.call(host);
  host.processes.run = async () => ({ code: 0, stdout: "", stderr: "" });
  host.files.put(SECRET_FILE, "secret");
  host.files.put(`${host.paths.tasks}/web.routes`, 'web {"routes":[]}\n');
  host.install(definitionOf(OLD, labels));
  host.state = masterState([frameworkJson("old", taskJson(OLD, { healthy: true, labels }))], {
    slaves: routers.map((_, index) => agentJson(index + 1)),
  });
  for (const [index, seconds] of routers.entries()) {
    if (seconds === "absent") continue;
    const agent = new ProtectedAgent(`10.0.1.${index + 1}`, host);
    agent.files.put(`${host.paths.routerSettings}/secret`, "secret\n");
    followFeed(agent.machine(), "routes", [
      () => ({
        apply: (tables) =>
          host.clock.sleep(seconds).then(() => void (served = tables.get(REPLICAS)?.get("web"))),
      }),
    ]);
  }
  await host.start(30);
}

async function bringSuccessor(): Promise<void> {
  host.install(definitionOf(NEW, { ...labels, [LABELS.definition]: "h2" }));
  const options = { healthy: true, labels, hash: "h2", address: "10.32.0.3", since: host.clock.now() };
  host.add(frameworkJson("new", taskJson(NEW, options)));
  await host.client?.view(0);
  await host.client?.reload("web");
}

async function secondsOf(work: Promise<unknown>): Promise<number> {
  const began = host.clock.elapsed();
  await work;
  return Math.round(host.clock.elapsed() - began);
}

const run = (name: string, ...args: string[]) =>
  host.run(
    name,
    { ...COMMANDS, "await-routes": AWAIT_ROUTES, "leave-routes": LEAVE_ROUTES }[name] as Command,
    args,
  );

describe.each([
  ["all routers confirm at once", 0.01, 0],
  ["a router takes 7 seconds", 7, 7],
  ["a router hangs", 9999, 10],
  ["a router does not follow the leader", "absent", 4],
] as const)("if %s", (_, router, waitSec) => {
  beforeEach(() => start(0.01, router));

  it(`an update waits ${waitSec} seconds, and then for the open requests`, async () => {
    await host.clock.until(bringSuccessor());

    expect(await secondsOf(host.clock.pass(60, () => host.tornDown.length > 0))).toBe(waitSec + DRAIN_SEC);
    expect([host.tornDown, served]).toEqual([["old"], "web 10.32.0.3 80 web-1"]);
  });

  it("a command waits for the same time", async () => {
    expect(await secondsOf(run("leave-routes", "A-1"))).toBe(waitSec + DRAIN_SEC);
    expect(served).toBe("web");
  });
});

test("the routers return to a task whose successor fails during the wait", async () => {
  await start(0.01, 9999);
  host.onExecute = () => undefined;
  await host.clock.until(bringSuccessor());
  await host.pass(8);

  host.update("new", "TASK_FAILED");
  await host.pass(30);

  expect([host.tornDown.includes("old"), served]).toEqual([false, "web 10.32.0.2 80 web-1"]);
});

test("the routers return to an agent that does not reboot after all", async () => {
  await start(0.01);
  await run("leave-routes", "A-1");

  await run("reuse-agent", "10.0.1.1");
  await host.pass(2);

  expect(served).toBe("web 10.32.0.2 80 web-1");
});

test("a deploy continues as soon as all routers have confirmed", async () => {
  await start(0.01, 0.01);
  const awaited = run("await-routes", "web");

  expect([await secondsOf(awaited), (await awaited).code]).toEqual([0, 0]);
});

test("a deploy names the router that does not confirm", async () => {
  await start(0.01, 9999);

  expect(await run("await-routes", "web")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("do not serve it: 10.0.1.2\n"),
  });
});

test("the launcher names a router that hangs and an agent that does not connect, until they follow", async () => {
  await start(0.01, 100);
  new ProtectedAgent("10.0.1.2", host).start();
  await host.pass(10);
  expect(host.files.read(laggardsFile(host.paths))).toBe(
    "10.0.1.1 mesos-network\n10.0.1.2 mesos-router-follow\n",
  );
  expect(JSON.stringify((await host.request("events", {})).events)).toContain("agent-behind");

  new ProtectedAgent("10.0.1.1", host).start();
  await host.pass(300);

  expect(host.files.exists(laggardsFile(host.paths))).toBe(false);
});

test("an old agent that has returned holds up no deploy and no update, and is named", async () => {
  await start(0.01);
  host.leadBy({ slaves: [agentJson(1), agentJson(2, { resources: { "level-6": 1 } })] });
  await host.pass(40);

  expect(await run("await-routes", "web")).toMatchObject({ code: 0 });
  await host.clock.until(bringSuccessor());
  expect(await secondsOf(host.clock.pass(60, () => host.tornDown.length > 0))).toBe(DRAIN_SEC);
  expect(host.files.read(laggardsFile(host.paths))).toContain("10.0.1.2 format\n");
  expect(JSON.stringify((await host.request("events", {})).events)).toContain(
    "get no tasks: 10.0.1.2; renew them",
  );
});
