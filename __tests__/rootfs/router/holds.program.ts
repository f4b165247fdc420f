import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, symlinkSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { networkFile } from "../../../machines/agent/network/containers";
import { idleTasks } from "../../../machines/agent/network/idle-tasks";
import { withoutRequests } from "../../../machines/agent/routes/requests";
import { nodeMachine } from "../../../machines/agent/system/node-machine";
import { PrivateNetwork } from "./private-network";
import { becomes } from "./router-machine";
import { RunningRouter, sha256 } from "./running-router";

const port = 3000;
/** In place of 1,000, which take seconds. */
const MOST_HELD = 20;
const LUA = "opt/cdktf-mesos/router/lib/copies.lua";
const SITE = "http://web.lan";

let network: PrivateNetwork;
let router: RunningRouter;
let count = 0;

const newAddress = (): string => `127.0.1.${++count}`;
const lineOf = (address: string): string[] => [`web ${address} ${port} web-1`];
const newHold = (seconds = 60) => ({ web: { id: `${++count}`, seconds } });
const post = (path = "/", body = Buffer.from("text")) => router.ask(SITE + path, { method: "POST", body });

/** Each call has other routes. */
function reload(): Promise<void> {
  const line = (task: string, host: string) =>
    `${task} ${JSON.stringify({ copies: 1, routes: [{ host, path: "", port, certificate: "none", page: "Back soon" }] })}\n`;
  return router.serve(line("web", "web.lan") + line("we", "we.lan") + line("more", `${++count}.lan`));
}

/** A figure in the statistics of the newest process. */
async function figureOf(pattern: RegExp): Promise<string | undefined> {
  const ask = `curl --silent --unix-socket "$ROUTER_RUN/private/statistics.sock" 'http://router/;csv'`;
  return pattern.exec(await router.machine.output(ask))?.[1];
}

/** Waits until the newest process has this many requests for `web`. */
function untilWaiting(requests: number): Promise<void> {
  return becomes(() => figureOf(/^web:.*?,BACKEND,\d+,\d+,(\d+)/m), `${requests}`);
}

/** Starts a replica, and returns the list of the paths that it gets. */
async function startReplica(address: string): Promise<string[]> {
  const paths: string[] = [];
  (await router.startCopy(address, address, port)).on("request", ({ url = "" }) => paths.push(url));
  return paths;
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy");
  router = new RunningRouter(network, {});
  router.machine.write(LUA, router.machine.read(LUA).replace("MOST_HELD = 1000", `MOST_HELD = ${MOST_HELD}`));
  await reload();
});
afterAll(() => {
  network.remove();
  router.machine.remove();
});

test("requests wait through a reload until the next replica listens, which gets each once", async () => {
  const [hold, address, large] = [newHold(), newAddress(), randomBytes(20e6)];
  await router.use(["web"], hold);
  const answers = [post("/a", large), post("/b")];
  await untilWaiting(2);
  await reload();
  answers.push(router.ask(`${SITE}/c`));
  await untilWaiting(1);
  await router.use(lineOf(address), hold);
  answers.push(post("/d"), post("/e"), post("/f"));
  await untilWaiting(4);

  const paths = await startReplica(address);

  const all = await Promise.all(answers);
  expect(all.map(({ status }) => status)).toEqual(Array(6).fill(200));
  expect(all[0]?.body).toBe(sha256(large));
  expect(paths.sort().join("")).toBe("/a/b/c/d/e/f");
});

test("requests get the page when their service is stopped, and those of other services never wait", async () => {
  await router.use(["web"], newHold());
  const answer = post();
  await untilWaiting(1);
  expect((await router.ask("http://we.lan")).status).toBe(503);

  await router.use(["web"]);

  expect(await answer).toMatchObject({ status: 503, body: "Back soon" });
});

test("a hold ends without the launcher, and later requests go to the checked servers", async () => {
  const [hold, address] = [newHold(1), newAddress()];
  await startReplica(address);
  await reload();
  await router.use(["web"], hold);

  expect([(await post()).status, (await post()).status]).toEqual([503, 503]);
  await router.use(lineOf(address), hold);
  expect((await post()).copy).toBe(address);
  expect(await figureOf(/^web:.*?,direct,\d+,\d+,\d+,\d+,\d*,(\d+)/m)).toBe("0");
});

test("only a limited number of requests wait", async () => {
  const [hold, address] = [newHold(), newAddress()];
  const paths = await startReplica(address);
  await router.use(["web"], hold);
  const answers = Array.from({ length: MOST_HELD }, (_, at) => post(`/${at}`));
  await untilWaiting(MOST_HELD);

  expect((await post()).status).toBe(503);
  await router.use(lineOf(address), hold);

  expect((await Promise.all(answers)).filter(({ status }) => status !== 200)).toEqual([]);
  expect([paths.length, new Set(paths).size]).toEqual([MOST_HELD, MOST_HELD]);
});

test("a drain ends with the last open request, even that of a replaced process", async () => {
  const drain = { id: "1", address: newAddress(), ports: `81,${port}`, seconds: 5 };
  await network.serve(createServer(), drain.address, 61001);
  const toExecutor = await network.connect(61001, drain.address, drain.address);
  await startReplica(drain.address);
  await router.use(lineOf(drain.address));
  const kept = await network.connect(80);
  kept.write("GET / HTTP/1.1\r\nHost: web.lan\r\n\r\n");
  await once(kept, "data");
  const socket = await router.upgrade(SITE);
  await reload();
  await router.use(["web"]);

  expect(await withoutRequests(router.agent, [drain])).toEqual([]);
  socket.destroy();

  await becomes(() => withoutRequests(router.agent, [drain]), [drain]);
  kept.destroy();
  toExecutor.destroy();
});

describe("a task", () => {
  const server = createServer();
  let task: PrivateNetwork;

  function run(name: string, args: readonly string[], options?: { input?: string }) {
    const [program = "", ...enter] = task.enter.split(" ");
    return nodeMachine(router.machine.directory).processes.run(program, [...enter, name, ...args], options);
  }

  async function idle(onlyBusy = false): Promise<string[]> {
    const { agent } = router;
    const drains = ["own", "missing"].map((id) => ({ id, container: id, address: "", onlyBusy, seconds: 5 }));
    const found = await idleTasks({ ...agent, processes: { ...agent.processes, run } }, drains);
    return found.map(({ id }) => id);
  }

  const connect = (): Promise<Socket> => task.connect(port, "192.0.2.2", "192.0.2.2");

  beforeAll(async () => {
    task = await PrivateNetwork.create();
    mkdirSync(dirname(networkFile(router.agent, "own")), { recursive: true });
    symlinkSync("/proc/self/ns/net", networkFile(router.agent, "own"));
    await run("ip", ["address", "add", "192.0.2.2", "dev", "lo"]);
    await task.serve(server, "0.0.0.0", port);
  });
  afterAll(() => task.remove());

  it("is idle while it has no client and no port of UDP", async () => {
    const check = await task.connect(port);
    expect(await idle()).toEqual(["own"]);
    check.destroy();

    const client = await connect();
    expect(await idle()).toEqual([]);
    client.destroy();
    await becomes(idle, ["own"]);

    const udp = await task.bindUdp("0.0.0.0");
    expect(await idle()).toEqual([]);
    udp.close();
  });

  it("is busy until it has answered, although the client keeps its connection", async () => {
    const [[accepted], client] = await Promise.all([once(server, "connection"), connect()]);
    for (const request of ["first", "second"]) {
      client.write(request);
      await once(accepted, "data");
      // A connection that has just opened is busy in any case.
      if (request === "first") await sleep(1100);
      expect(await idle(true)).toEqual([]);

      accepted.write("answer");
      await once(client, "data");
      await becomes(() => idle(true), ["own"]);
    }
    expect(await idle()).toEqual([]);
    client.destroy();
  });

  it("is idle although the agent is connected to its executor, unless that port may be its own", async () => {
    await task.serve(createServer(), "0.0.0.0", 61001);
    const agent = await task.connect(61001, "192.0.2.2", "192.0.2.2");
    await becomes(idle, ["own"]);

    await task.serve(createServer(), "0.0.0.0", 61002);

    expect(await idle()).toEqual([]);
    agent.destroy();
  });
});
