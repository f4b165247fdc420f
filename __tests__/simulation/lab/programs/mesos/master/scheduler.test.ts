import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { MOVING_LABEL, subscribeCall } from "../../../../../../machines/runtime/model/framework-info";
import type { SchedulerEvent } from "../../../../../../machines/runtime/model/mesos-json";
import { pathsOf } from "../../../../../../machines/runtime/model/paths";
import { nodeDisk } from "../../../../../../machines/runtime/system/node-disk";
import { nodeMesos } from "../../../../../../machines/runtime/system/node-mesos";
import { Leader } from "../../../../../../simulation/lab/programs/mesos/master/leader";
import { masterServer } from "../../../../../../simulation/lab/programs/mesos/master/master-server";
import type { ToAgent } from "../../../../../../simulation/lab/programs/mesos/messages";
import { masterInfo } from "../../../../../../simulation/lab/programs/zookeeper/master-info";
import { taskOf } from "../../../../rehearsal/mesos/model";
import { expectEventually, temporaryDirectory } from "../../../../rehearsal/support";

const HOST = "127.0.0.1";
const FRAMEWORK = "earlier-0000";
const AGENT = "earlier-S0";

const { directory, remove } = temporaryDirectory();
const pem = join(directory, "tls.pem");
const mesos = nodeMesos({
  files: nodeDisk,
  paths: { ...pathsOf(directory), secrets: directory },
  address: HOST,
});
let leader: Leader;
let server: Server;
let endpoint: string;
let toAgent: ToAgent[];

beforeAll(() => {
  jest.spyOn(process.stderr, "write").mockReturnValue(true);
  const subject = ["-subj", "/CN=master", "-addext", `subjectAltName=IP:${HOST}`];
  const args = ["req", "-x509", "-newkey", "rsa:2048", "-noenc", "-keyout", "-", ...subject];
  writeFileSync(pem, execFileSync("openssl", args, { stdio: "pipe" }));
  writeFileSync(join(directory, "curl"), `proto-default = "https"\ncacert = "${pem}"\ncert = "${pem}"\n`);
  writeFileSync(join(directory, "launcher-secret"), "secret");
  for (const name of ["KEY_FILE", "CERT_FILE", "CA_FILE"]) process.env[`LIBPROCESS_SSL_${name}`] = pem;
  for (const name of ["ENABLED", "REQUIRE_CLIENT_CERT"]) process.env[`LIBPROCESS_SSL_${name}`] = "true";
});
afterAll(remove);

beforeEach(async () => {
  const info = masterInfo(HOST, 5050, HOST, "next", "1");
  leader = new Leader({ address: HOST, id: info.id, agents: [], store: () => undefined });
  const credentials = [{ principal: "launcher", secret: "secret" }];
  const flags = { authenticate_http_frameworks: true, authenticate_http_readwrite: true };
  server = masterServer(() => ({ startedAt: 0, flags, info, credentials, leader, leading: info }));
  await new Promise<void>((done) => server.listen(0, HOST, done));
  endpoint = `${HOST}:${(server.address() as AddressInfo).port}`;
  toAgent = [];
});
afterEach(async () => {
  server.closeAllConnections();
  await new Promise((done) => server.close(done));
  leader.close();
});

/** The agent of an earlier leader comes back with a task. */
function register(state: "TASK_RUNNING" | "TASK_FAILED"): void {
  const info = { user: "root", role: "*", principal: "launcher", checkpoint: true, partitionAware: false };
  const statuses = [{ state, source: "SOURCE_EXECUTOR", at: 1 } as const];
  const tasks = [{ framework: FRAMEWORK, info, task: taskOf("web"), container: "c", state, statuses }];
  leader.register(
    {
      id: AGENT,
      address: HOST,
      port: 5051,
      hostname: HOST,
      resources: "cpus:1;mem:64",
      attributes: {},
      tasks,
    },
    { send: (message) => toAgent.push(message), close: () => undefined },
  );
}

async function subscribe(isMoving = false) {
  const events: SchedulerEvent[] = [];
  const subscription = mesos.subscribe(
    endpoint,
    subscribeCall({ framework: FRAMEWORK, hasPrincipal: true, isMoving }),
    {
      event: (event) => void events.push(event),
      closed: () => void events.push({ type: "closed" }),
    },
  );
  await expectEventually(() => events.length > 0);
  const status = () => events.find(({ update }) => update)?.update?.status;
  const acknowledge = () =>
    subscription.call({ type: "ACKNOWLEDGE", framework_id: { value: FRAMEWORK }, acknowledge: status() });
  return { status, acknowledge, isClosed: () => events.at(-1)?.type === "closed" };
}

describe("the launcher, with a new leader of the lab that speaks TLS", () => {
  it("keeps the last state until the answer differs", async () => {
    mkdirSync(join(directory, "etc"), { recursive: true });
    writeFileSync(join(directory, "etc/master"), endpoint);
    const first = await mesos.state();
    const second = await mesos.state(first);
    register("TASK_RUNNING");
    const third = await mesos.state(second);

    expect(second).toBe(first);
    expect([first?.frameworks?.length, third?.frameworks?.length]).toEqual([0, 1]);
  });

  it("gets the end of a task from the time of the election, which its agent keeps until the last subscriber acknowledges it", async () => {
    register("TASK_FAILED");
    const earlier = await subscribe();
    const later = await subscribe();
    await expectEventually(() => earlier.isClosed() && later.status() !== undefined);
    expect(later.status()).toMatchObject({ state: "TASK_FAILED", agent_id: { value: AGENT } });
    const forget = { kind: "shutdown", framework: FRAMEWORK };

    expect(await earlier.acknowledge()).toBe(false);
    expect(toAgent).not.toContainEqual(forget);
    expect(await later.acknowledge()).toBe(true);
    expect(toAgent).toContainEqual(forget);

    expect(await mesos.tearDown(endpoint, FRAMEWORK)).toBe(true);
    await expectEventually(later.isClosed);
  });

  it("sets a label that an agent learns for the next leader, also if it comes back later", async () => {
    await subscribe(true);

    register("TASK_RUNNING");

    expect(toAgent.find(({ kind }) => kind === "framework")).toMatchObject({
      info: { labels: [{ key: MOVING_LABEL }] },
    });
  });
});
