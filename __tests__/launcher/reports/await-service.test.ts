import { CONFIGURATION_ERROR_FILE } from "../../../lib/contracts/image-settings";
import { awaitService } from "../../../machines/launcher/commands/reports/await-service";
import { ownContext } from "../../../machines/launcher/commands/run-command";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { writeCompletion } from "../../../machines/launcher/model/completion";
import type { TaskInfo } from "../../../machines/runtime/model/definition";
import type { AgentJson, TaskJson } from "../../../machines/runtime/model/mesos-json";
import { routesFile } from "../../../machines/launcher/routes/service-routes";
import { agentJson, definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";
import { attempt, record, serveFiles, TASK } from "./support";

const [SECOND, THIRD] = ["web-2-20260101000000", "web-3-20260101000000"];

let host: TestHost;

beforeEach(() => {
  host = new TestHost();
  host.install(definitionOf(TASK));
});

const wait = (timeout: number) => host.short("wait-service", ["web", String(timeout)]);
const report = async () => (await wait(0)).stderr;
const runs = (...tasks: TaskJson[]) =>
  (host.state = masterState(tasks.map((task, at) => frameworkJson(`F-${at + 1}`, task))));
const agents = (...slaves: AgentJson[]) => (host.state = masterState([], { slaves }));
const logged = (...lines: string[]) => lines.map((line) => `wait-service: ${line}\n`).join("");
const indented = (lines: string[]) => lines.map((line) => `  ${line}\n`).join("");
const numbered = (word: string, length: number) => Array.from({ length }, (_, at) => `${word} ${at + 1}`);

describe("wait-service", () => {
  it("succeeds at once if all replicas run as declared", async () => {
    runs(taskJson(TASK));

    expect(await wait(60)).toEqual({ code: 0, stdout: "", stderr: logged("web-1 runs as declared") });
    expect(host.clock.elapsed()).toBe(0);
  });

  it("fails if a service has completed, but only if it has routes", async () => {
    runs();
    writeCompletion(host, TASK, { task: TASK, framework: "F-1", agent: "A-1", holds: true, serial: 1 });
    expect((await wait(60)).code).toBe(0);
    host.files.put(routesFile(host, "web"), 'web {"routes":[]}\n');

    expect(await wait(60)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("nothing serves its routes"),
    });
  });

  it("takes no earlier view at first, which may show tasks that have been stopped since", async () => {
    const ages: number[] = [];
    const launcher = withoutLauncher(host);
    const view = (age: number, name?: string) => (ages.push(age), launcher.view(age, name));
    const context = ownContext(host, { ...launcher, view });
    await host.clock.until(awaitService(context, { name: "web", limitSec: 1 }, () => undefined));

    expect(ages).toEqual([0, 0.5, 0.5]);
  });

  it.each([
    ["without a health check", undefined, 5],
    ["with a health check", {}, 2],
  ])("logs each change, and ends the moment that a task %s is stable", async (_, check, seconds) => {
    host.install(definitionOf(TASK, {}, { health_check: check }));
    host.state = undefined;
    host.clock.after(1.1, () => runs(taskJson(TASK, { since: host.clock.now(), healthy: check && true })));

    expect(await wait(60)).toEqual({
      code: 0,
      stdout: "",
      stderr: logged(
        "web-1 is unknown, as no leading master answers",
        "web-1 is TASK_RUNNING",
        `web has been TASK_RUNNING for ${seconds} s`,
      ),
    });
    expect(host.clock.elapsed()).toBeCloseTo(1.1 + seconds, 1);
  });

  it.each([
    [0.5, 3.5],
    [10, 2],
  ])(
    "watches a task that its first check finds ready after %d s for %d s more",
    async (readySec, seconds) => {
      const check = {
        delay_seconds: 2,
        grace_period_seconds: 60,
        command: { arguments: ["", "check-port"] },
      };
      host.install(definitionOf(TASK, {}, { health_check: check }));
      const statuses = [
        { state: "TASK_STARTING", timestamp: host.clock.now() - readySec },
        { state: "TASK_RUNNING", timestamp: host.clock.now(), healthy: true },
      ];
      runs(taskJson(TASK, { healthy: true, statuses }));

      expect((await wait(60)).code).toBe(0);
      expect(host.clock.elapsed()).toBeCloseTo(seconds, 1);
    },
  );

  it.each<[string, number, string, boolean, () => unknown]>([
    ["the last replica", 1, "web-2", true, () => undefined],
    ["an earlier replica", 2, "web-1", true, () => undefined],
    ["an unhealthy replica", 2, "web-2", false, () => undefined],
    ["a replica that then crashes", 2, "web-2", true, () => record(host, SECOND, { failures: 1 })],
    ["a minute ago", 2, "web-2", true, () => host.clock.pass(61)],
    ["an earlier wait", 2, "web-2", true, () => wait(0)],
  ])("after the restart of %s, it watches for %d s", async (_, seconds, replica, healthy, meanwhile) => {
    for (const id of [TASK, SECOND]) host.install(definitionOf(id, {}, { health_check: {} }));
    runs(taskJson(TASK, { healthy }), taskJson(SECOND, { healthy }));
    await host.request("restart-replica", { replica: replica });
    await meanwhile();
    const since = host.clock.now();
    runs(...[TASK, SECOND].map((id) => taskJson(id, { healthy: true, since })));

    expect((await wait(60)).code).toBe(0);
    expect(host.clock.now() - since).toBeCloseTo(seconds, 1);
  });

  it.each([
    { beside: "two replicas that have long been healthy", seconds: 1 },
    { beside: "a single one", seconds: 2, earlier: [TASK] },
    { beside: "two that have only just passed their check", seconds: 2, ageSec: 3 },
    { beside: "unhealthy ones", seconds: 2, healthy: false },
    { beside: "healthy ones, and a crash of the new one", seconds: 2, failures: 1 },
  ])("after a scale beside $beside, it watches for $seconds s", async (row) => {
    const { seconds, earlier = [TASK, SECOND], ageSec = 100, healthy = true, failures = 0 } = row;
    for (const id of earlier) host.install(definitionOf(id, {}, { health_check: {} }));
    runs(...earlier.map((id) => taskJson(id, { healthy, since: host.clock.now() - ageSec })));
    await host.request("scale", { numbers: { web: 3 }, time: Math.ceil(host.clock.now()) });
    if (failures > 0) record(host, THIRD, { failures });
    const since = host.clock.now();
    runs(...[TASK, SECOND, THIRD].map((id) => taskJson(id, { healthy: true, since })));

    expect((await wait(60)).code).toBe(0);
    expect(host.clock.now() - since).toBeCloseTo(seconds, 1);
  });

  it("fails at once if the service was stopped between its restart and the wait", async () => {
    host.install(definitionOf(TASK, {}, { health_check: {} }));
    runs(taskJson(TASK, { healthy: true }));
    await host.request("restart-replica", { replica: "web-1" });
    host.files.put(`${host.paths.tasks}/web.paused`, "");
    runs();

    expect(await wait(60)).toMatchObject({
      code: 1,
      stderr: logged("web: it was stopped by hand meanwhile; to go on, start it or deploy again"),
    });
  });

  it("restarts its time limit for each replica, and lists those that wait for their turn", async () => {
    host.install(definitionOf(SECOND));
    record(host, SECOND, { isQueued: true });
    host.clock.after(8, () => runs(taskJson(TASK)));
    host.clock.after(16, () => runs(taskJson(TASK), taskJson(SECOND)));

    expect(await wait(10)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(logged("web-2 is queued for the update")),
    });
  });

  it("does not fail because the clock jumps", async () => {
    host.clock.after(1, () => (host.clock.offset += 3600));
    host.clock.after(5, () => runs(taskJson(TASK)));

    expect((await wait(10)).code).toBe(0);
  });

  it("ends the task of a replica that is not wanted any more", async () => {
    runs(taskJson(TASK), taskJson(SECOND));

    expect(await wait(1)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("ending framework F-2 of web\n"),
    });
    expect(host.tornDown).toEqual(["F-2"]);
  });

  it("leaves a replica of a later deploy alone, and shows where to find details", async () => {
    runs(taskJson(TASK), taskJson("web-2-20260301000000"));

    expect((await wait(1)).stderr).toMatch(
      /\nto see more, .*\nwait-service: web: web-2 is still there, and not wanted after 1s, /,
    );
    expect(host.tornDown).toEqual([]);
  });

  it("fails at once with a refusal, and shows this master's records", async () => {
    const [history, output] = [numbered("state", 30), numbered("line", 30)];
    record(host, TASK, { history, output, earlier: ["before"], refusal: "no value for A" });

    const { code, stderr } = await wait(600);

    expect([code, host.clock.elapsed()]).toEqual([1, 0]);
    expect(stderr).toContain(
      `last states of ${TASK}:\n${indented(history.slice(-12))}last output of mesos-execute for ${TASK}:\n` +
        `${indented(["before", "the next try has begun:", ...output.slice(0, 3), "...", ...output.slice(-14)])}what is free`,
    );
    expect(stderr).toMatch(/\nwait-service: web: no value for A\n$/);
  });

  test("fails long before its time limit if the agent notes that the task does not fit its image", async () => {
    const reason = "the image has no 'web' in /etc/passwd; correct 'user', or give its number";
    record(host, TASK, { failures: 1 });
    host.mesos.tasks = async () => ({ completed_tasks: [attempt("F1", [{ state: "TASK_FAILED" }])] });
    host.clock.after(1, () => serveFiles(host, { [`F1/${CONFIGURATION_ERROR_FILE}`]: reason }));

    const { code, stderr } = await wait(600);

    expect([code, host.clock.elapsed()]).toEqual([1, host.periods.TICK_SEC]);
    expect(stderr).toContain(logged(`web: ${reason}`));
  });

  const pullFails = (message: string) => {
    const statuses = [{ state: "TASK_FAILED", message: `Failed to launch container: ${message}` }];
    host.mesos.tasks = async () => ({ completed_tasks: [attempt("F1", statuses)] });
    serveFiles(host, {});
  };

  test.each([
    "registry.example has no such image or tag: manifest unknown [image-not-found]",
    "registry-1.docker.io needs a login, or has no such image: authentication required [image-not-found]",
    "Unexpected HTTP response '404 Not Found' when trying to get the manifest",
  ])("fails at the first pull that ends with: %s", async (message) => {
    pullFails(message);
    host.clock.after(0.9, () => record(host, TASK, { failures: 1 }));

    const { code, stderr } = await wait(600);

    expect([code, host.clock.elapsed()]).toEqual([1, 1]);
    expect(stderr).toContain(`web: web-1 cannot get its image: Failed to launch container: ${message}`);
  });

  test.each([
    ["the registry is busy", "registry.example answers 429: too many requests", 5],
    [
      "the image was missing before this wait",
      "registry.example has no such image or tag [image-not-found]",
      4,
    ],
  ])("continues waiting if %s", async (_, message, failures) => {
    pullFails(message);
    record(host, TASK, { failures: 4 });
    host.clock.after(1, () => record(host, TASK, { failures }));
    host.clock.after(30, () => runs(taskJson(TASK)));

    expect((await wait(600)).code).toBe(0);
  });

  it("says once why a replica keeps ending, and continues waiting", async () => {
    const ended = (framework: string, timestamp: number, id = TASK) =>
      attempt(framework, [{ state: "TASK_FAILED", message: `status ${timestamp}`, timestamp }], { id });
    host.mesos.tasks = async () => ({
      completed_tasks: [ended("F1", 1), ended("F2", 2, "web-1-fill-20260101000000")],
      tasks: [attempt("F3", [{ state: "TASK_STARTING", timestamp: 3 }])],
    });
    const executor = "I1123 01:57:48.870725  1401 executor.cpp:190] Command exited with status 1";
    serveFiles(host, {
      "F1/stdout": "\u001b[2Jone\n",
      "F1/stderr": `${[...numbered("error", 4), executor].join("\n")}\n`,
    });
    record(host, TASK, { failures: 1 });
    host.clock.after(9.9, () => record(host, TASK, { failures: 2 }));
    host.clock.after(30, () => runs(taskJson(TASK)));

    expect(await wait(600)).toMatchObject({
      code: 0,
      stderr: logged(
        "web-1 is not running",
        "web-1 has ended several times, last with: status 1",
        "web-1 stdout | one",
        ...[2, 3, 4].map((number) => `web-1 stderr | error ${number}`),
        "web-1 keeps failing; retrying for up to 590 s",
        "web-1 is TASK_RUNNING",
        "web has been TASK_RUNNING for 5 s",
      ),
    });
  });

  it("says why the task that fills the volumes keeps failing", async () => {
    const statuses = [{ state: "TASK_FAILED", message: "no such tag", timestamp: 1 }];
    host.mesos.tasks = async () => ({
      completed_tasks: [attempt("F1", statuses, { id: "web-1-fill-20260101000000" })],
    });
    serveFiles(host, {});
    record(host, TASK, { failures: 2 });
    host.clock.after(30, () => runs(taskJson(TASK)));

    expect((await wait(600)).stderr).toContain("web-1 has ended several times, last with: no such tag");
  });

  it("reports every replica with a problem, and shows details of the first", async () => {
    for (const id of [SECOND, "web-10-20260101000000"]) host.install(definitionOf(id));
    runs(taskJson(TASK), taskJson("web-10-20260101000000", { state: "TASK_STAGING" }));

    const stderr = await report();

    expect(stderr.match(/last attempts .*/g)).toEqual(["last attempts to run web-2:"]);
    expect(stderr).toMatch(/: web: web-2 is not running, web-10 is TASK_STAGING after 0s, wanted /);
  });

  it.each<[string, () => unknown, RegExp]>([
    [
      "no leading master answers",
      () => (host.state = undefined),
      /web-1 is unknown, as no leading master answers/,
    ],
    [
      "the leader lacks agents",
      () =>
        (host.state = masterState([], { elected_time: host.clock.now(), recovered_slaves: [agentJson(2)] })),
      /the leading master lacks 1 agent, .*, web-1 is not running/,
    ],
    [
      "it has just started again",
      () => runs(taskJson(TASK, { since: host.clock.now() })),
      /it does not stay healthy/,
    ],
  ])("reports on a replica when its time is up and %s", async (_, arrange, why) => {
    arrange();

    expect(await report()).toMatch(
      new RegExp(
        `\nlast attempts to run web-1:\n[^]*\nto see more, .*\nwait-service: web: ${why.source} after 0s, `,
      ),
    );
  });

  it.each([
    [["other", "1"], 1, logged("other: this master has no definition of it; deploy again")],
    [["../x", "1"], 1, logged("a task's name is a DNS label, got '../x'")],
  ])("refuses %j", async (args, code, stderr) => {
    expect(await host.short("wait-service", args)).toEqual({ code, stdout: "", stderr });
  });
});

describe("the report of wait-service", () => {
  const needs = (amounts: Record<string, number>): TaskInfo["resources"] =>
    Object.entries(amounts).map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));

  it("has the last three attempts with their reasons, whoever launched them, and the end of the last one's errors", async () => {
    const failed = (framework: string, timestamp: number, hash = "h1") =>
      attempt(
        framework,
        [
          { state: "TASK_FAILED", reason: `REASON_${framework}`, message: `no ${framework}`, timestamp },
          { state: "TASK_KILLED", reason: "REASON_FRAMEWORK_REMOVED", message: "removed", timestamp },
        ],
        { hash },
      );
    host.mesos.tasks = async () => ({
      completed_tasks: [failed("F3", 30), failed("F1", 10), failed("F2", 20), failed("OLD", 40, "other")],
      unreachable_tasks: [failed("F4", 35)],
    });
    const errors = numbered("error", 9000);
    serveFiles(host, { "F4/stderr": `${errors.join("\n")}\n` });

    expect(await report()).toBe(
      logged("web-1 is not running") +
        "last attempts to run web-1:\n" +
        indented(["F2", "F3", "F4"].map((name) => `${TASK}: TASK_FAILED, REASON_${name}, no ${name}`)) +
        `end of what web-1 wrote to its standard error:\n${indented(errors.slice(-15))}` +
        "to see more, on the master at 10.0.0.1: sudo journalctl -u mesos-launcher\n" +
        logged("web: web-1 is not running after 0s, wanted TASK_RUNNING and healthy for 5s"),
    );
  });

  it("lists the task that fills the volumes only if that has failed", async () => {
    const id = "web-1-fill-20260101000000";
    host.mesos.tasks = async () => ({
      completed_tasks: [
        attempt("F1", [{ state: "TASK_FAILED", timestamp: 1 }], { id }),
        attempt("F2", [{ state: "TASK_FAILED", timestamp: 2 }]),
        attempt("F3", [{ state: "TASK_FINISHED", timestamp: 3 }], { id }),
      ],
    });

    expect((await report()).match(/\S+: TASK_\w+/g)).toEqual([`${id}: TASK_FAILED`, `${TASK}: TASK_FAILED`]);
  });

  it("has the exit code of a health check, which Mesos takes for a signal", async () => {
    const log = (source: string, text: string) =>
      `W1123 01:57:48.870725  1401 ${source}.cpp:283] COMMAND health check ${text}\n`;
    host.mesos.tasks = async () => ({ completed_tasks: [attempt("F1", [{ state: "TASK_KILLED" }])] });
    const stderr =
      log("checker_process", "returned: 1") +
      log("health_checker", "failed: Command terminated with signal Hangup");
    serveFiles(host, { "F1/stderr": stderr });

    expect(await report()).toContain("  COMMAND health check failed: Command exited with status 1\n");
  });

  it("has the output of an earlier attempt if the last one has written nothing, and its failed check", async () => {
    const log = (text: string) =>
      `W1123 01:57:48.870725  1401 health_checker.cpp:283] HTTP health check ${text}\n`;
    host.mesos.tasks = async () => ({
      completed_tasks: [10, 20].map((timestamp) =>
        attempt(`F${timestamp}`, [{ state: "TASK_FAILED", timestamp }]),
      ),
    });
    serveFiles(host, {
      "F10/stdout": "no disk\n",
      "F10/stderr": log("failed: code 500") + log("failed 1 times"),
      "F20/stderr": "",
    });

    expect(await report()).toContain(
      "end of what web-1 wrote to its standard output:\n  no disk\nlast failed health check of web-1:\n  HTTP health check failed: code 500\n" +
        "to see",
    );
  });

  it("has only the newest failed check if no attempt has written anything", async () => {
    const log = (code: number) =>
      `W1123 01:57:48.870725  1401 health_checker.cpp:283] HTTP health check failed: code ${code}\n`;
    host.mesos.tasks = async () => ({
      completed_tasks: [10, 20].map((timestamp) =>
        attempt(`F${timestamp}`, [{ state: "TASK_FAILED", timestamp }]),
      ),
    });
    serveFiles(host, { "F10/stderr": log(500), "F20/stderr": log(503) });

    expect((await report()).match(/failed: code \d+/g)).toEqual(["failed: code 503"]);
  });

  it("has the agents' free resources if the task was never launched, and why it waits for its volumes", async () => {
    record(host, TASK, { decision: { wait: "no agent has its volumes" } });
    agents(
      agentJson(1, {
        resources: { cpus: 2, mem: 6144, ports: "[80-80, 31000-32000]" },
        used_resources: { cpus: 1.7000000000000002, mem: 6000, ports: "[80-80]" },
      }),
      agentJson(2),
      agentJson(3, { active: false }),
    );

    expect(await report()).toContain(
      "last attempts to run web-1:\n  (nothing is known)\nwhat is free on the agents:\n" +
        "  10.0.1.1: cpus 0.3, mem 144, ports [80-80, 31000-32000] without [80-80]\n" +
        "  10.0.1.2: cpus 2, mem 2048, ports none\nweb-1 waits: no agent has its volumes\nto see more, ",
    );
  });

  it("names the agents that lack the format, unless the task is for a plain Mesos", async () => {
    agents(agentJson(1), agentJson(2, { resources: { "level-6": 1 } }));
    expect(await report()).not.toContain("format-7");

    host.install(definitionOf(TASK, {}, { resources: needs({ "format-7": 0.001 }) }));

    expect(await report()).toContain("agents without format-7 get no tasks: 10.0.1.2; renew them");
  });

  it("names the agent with the volumes of a task if it is full, and how to make room", async () => {
    const amounts = { cpus: 0.2, mem: 512, "volume-data@agent-1": 1 };
    host.install(definitionOf(TASK, {}, { resources: needs(amounts) }));
    const hints = async (mem: number) => {
      const used = { used_resources: { cpus: 1.8, mem } };
      agents(agentJson(1, used), agentJson(2, { ...used, resources: { ...amounts, cpus: 2, mem: 2048 } }));
      return (await report()).match(/.*To free capacity.*/g);
    };

    expect(await hints(1537)).toEqual([
      "web-1 needs 0.2 CPUs and 512 MiB on 10.0.1.2, which has its volumes. To free capacity, add an agent, or stop a service there " +
        "that keeps no data (npx cdktf-mesos stop SERVICE), and deploy again",
    ]);
    expect(await hints(1536)).toBeNull();
  });
});
