import { FILL_COMMAND } from "../../../lib/contracts/fill-request";
import { LABELS, type TaskInfo } from "../../../machines/runtime/model/definition";
import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import { parsePeriods } from "../../../machines/runtime/model/periods";
import { parseCurlSettings } from "../../../machines/runtime/system/curl-settings";
import { type Execute, RunningLauncher } from "../daemon/running-launcher";
import { agentJson, definitionOf, frameworkJson, taskJson } from "../support/mesos-state";

const id = (replica: string): string => `${replica}-20261224020000`;
const [WEB, DB] = [id("web-1"), id("db-1")];
const needs = (name: string, value: number) =>
  ({ resources: [{ name, type: "SCALAR", scalar: { value } }] }) as const;
const TOO_LARGE = needs("mem", 9000);
const subscribes = ({ print, framework }: Execute): void => print(`Subscribed with ID ${framework}`);

let host: RunningLauncher;
beforeEach(() => {
  host = new RunningLauncher();
  host.install(definitionOf(WEB));
});

describe("a start", () => {
  it("is not given up while its output is unread, as after a pause of the launcher", async () => {
    host.onExecute = (execute) => {
      subscribes(execute);
      host.clock.after(host.periods.OFFER_SEC, () => execute.print("Submitted task 'web' to agent 'A-1'"));
    };
    await host.start(15);

    expect(host.executes).toMatchObject([{ isRunning: true }]);
  });

  it("gives mesos-execute the leader's address and files, and nothing secret in its arguments", async () => {
    host.files.put(`${host.paths.secrets}/launcher-secret`, "s3cret");
    host.files.put(`${host.paths.secrets}/tls.env`, 'LIBPROCESS_SSL_ENABLED="true"\r\n');
    await host.start();

    expect(host.executes[0]?.args).toEqual([
      ...["--master=10.0.0.1:5050", `--task=file:///run/cdktf-mesos/starts/${WEB}.json`],
      ...["--checkpoint", "--no-partition_aware", "--principal=launcher"],
      "--secret=file:///etc/cdktf-mesos/secrets/launcher-secret",
    ]);
    expect(host.executes[0]?.environment).toMatchObject({
      LIBPROCESS_IP: "127.50.50.1",
      LIBPROCESS_SSL_ENABLED: "true",
    });
    expect(host.files.list("/run/cdktf-mesos/starts")).toEqual([]);
  });

  it("is recorded without the noise of mesos-execute, and with each update once", async () => {
    host.onExecute = (execute) => {
      execute.print("*".repeat(50), "Scheduler driver bound to loopback interface! Cannot communicate");
      execute.print(
        "I20270105 08:31:46.575059  3146 openssl.cpp:636] LIBPROCESS_SSL_REQUIRE_CERT implies server certificate verification.",
        "LIBPROCESS_SSL_VERIFY_CERT set to true",
      );
      host.submit(execute);
    };
    await host.start();
    host.update("M-0", "TASK_RUNNING");
    await host.pass(1);

    expect(host.record(WEB)).toMatchObject({ decision: "go", state: "TASK_RUNNING", tries: 1 });
    expect(host.record(WEB).output).toEqual([
      "Subscribed with ID M-0",
      "Submitted task 'web' to agent 'A-1'",
      `Received status update TASK_RUNNING for task '${WEB}'`,
    ]);
  });

  it.each<[string, (execute: Execute) => void, number, string]>([
    ["finds no master", () => undefined, 45, "no leading master within 45s; starting again"],
    ["gets no offer", subscribes, 10.1, "no sufficient offer within 10s; starting again"],
  ])("is tried again if mesos-execute %s, which is no failure of the task", async (_, act, seconds, line) => {
    host.onExecute = act;
    await host.start(seconds + 1);
    expect([host.executes[0]?.isRunning, host.record(WEB).output.at(-1)]).toEqual([false, line]);

    await host.pass(10);
    expect([host.started, host.record(WEB).failures]).toEqual([[WEB, WEB], 0]);
  });

  it("looks for one offer at a time, and lets the others continue when one gets none", async () => {
    host.install(definitionOf(DB));
    host.onExecute = (execute) =>
      execute.definition.name === "db" ? subscribes(execute) : host.submit(execute);
    await host.start(10);
    expect(host.started).toEqual([DB]);

    await host.pass(1);
    expect(host.started).toEqual([DB, WEB]);
  });

  it("is not tried without room, which would hold up all others", async () => {
    host.install(definitionOf(DB, {}, TOO_LARGE));
    await host.start(30);

    expect([host.started, host.record(DB).output]).toEqual([
      [WEB],
      ["no sufficient offer: no agent has capacity for it"],
    ]);
  });

  it("checks again when its turn comes, because the task may run by then", async () => {
    const lock = `${host.paths.run}/offers.lock`;
    host.files.locked.add(lock);
    await host.start();
    host.add(frameworkJson("F", taskJson(WEB)));
    await host.pass(4);
    host.files.locked.delete(lock);
    await host.pass(5);

    expect(host.started).toEqual([]);
  });

  it.each<[string, () => unknown]>([
    ["another master leads", () => host.leadBy({ id: "N", leader: "master@10.0.0.2:5050" })],
    [
      "the master at that address has been restarted",
      () => host.executes[0]?.print("Subscribed with ID N-0"),
    ],
    [
      "the service is stopped",
      () => (host.files.put(`${host.paths.tasks}/web.paused`, ""), host.client?.reload("web")),
    ],
  ])("is given up when %s", async (_, happen) => {
    host.onExecute = () => undefined;
    await host.start();
    await happen();
    await host.pass(3);

    expect(host.executes[0]?.isRunning).toBe(false);
  });

  it("is repeated only when the leader has not known the submitted task for long", async () => {
    host.onExecute = ({ print, framework }) =>
      print(`Subscribed with ID ${framework}`, "Submitted task 'web' to agent 'A-1'");
    await host.start(29);
    expect(host.started).toEqual([WEB]);

    await host.pass(3);
    expect([host.started, host.executes[0]?.isRunning]).toEqual([[WEB, WEB], false]);
  });

  it("is repeated when its agent does not start the task", async () => {
    host.onExecute = (execute) => host.submit(execute, "TASK_STAGING");
    await host.start(625);
    expect(host.tornDown).toEqual([]);

    await host.pass(10);
    expect([host.tornDown, host.started]).toEqual([["M-0"], [WEB, WEB]]);
  });

  it("does not happen for a stopped service, or while no master answers", async () => {
    host.install(definitionOf(DB));
    host.files.put(`${host.paths.tasks}/db.paused`, "");
    host.state = undefined;
    await host.start(30);
    expect([host.started, host.record(WEB).decision]).toEqual([[], { wait: "no leading master answers" }]);

    host.leadBy({});
    await host.pass(2);
    expect(host.started).toEqual([WEB]);
  });
});

describe("a task that ends", () => {
  /** Ends the task after some seconds, and returns how much later the next try begins. */
  async function waitAfter(ranSec: number, message?: string): Promise<number> {
    await host.pass(ranSec);
    const [endedAt, tries] = [host.clock.elapsed(), host.executes.length];
    host.update(host.last, "TASK_FAILED", { message });
    await host.clock.pass(400, () => host.executes.length > tries);
    return Math.round((host.executes[tries]?.startedAt ?? NaN) - endedAt);
  }

  it.each<[string, number[], number[]]>([
    ["at once after a long run", [100, 100], [0, 0]],
    ["at once if it had come up, but only once", [10, 10, 10], [0, 20, 40]],
    ["later each time if it crashes, up to a limit", [1, 1, 1, 1, 1, 1, 1], [10, 20, 40, 80, 160, 300, 300]],
    ["with a new count once it has run for long", [1, 1, 100, 1], [10, 20, 0, 10]],
  ])("starts again %s", async (_, runs, expected) => {
    await host.start(0);
    const waits: number[] = [];
    for (const seconds of runs) waits.push(await waitAfter(seconds));

    expect(waits).toEqual(expected);
  });

  it("does not count a failure caused by another image's pull of a shared layer", async () => {
    await host.start(0);

    expect(await waitAfter(1, "Failed to remove '/layer' after extraction")).toBe(3);
    expect(host.record(WEB).failures).toBe(0);
  });

  it("keeps its wait across a restart of the launcher, but not when the clock is set back", async () => {
    const record = { ...host.record(WEB), failures: 3, retryAt: host.clock.now() + 80 };
    host.files.put(`${host.paths.run}/records/${WEB}.json`, JSON.stringify(record));
    await host.start(30);
    expect(host.started).toEqual([]);

    host.clock.offset -= 3600;
    await host.pass(4);
    expect(host.started).toEqual([WEB]);
  });

  it("keeps the output of a wrong call of mesos-execute, also while the next try waits", async () => {
    host.onExecute = ({ print, exit }) => (
      print("Failed to load flag", ...Array<string>(99).fill("usage")),
      exit(1)
    );
    await host.start(5);

    const { output } = host.record(WEB);
    expect([output.length, output[0], ...output.slice(-2)]).toEqual([
      ...[40, "Failed to load flag", "mesos-execute ended with exit code 1"],
      "quick failures in a row: 1; the next try is in 10s",
    ]);
  });

  it("is not tried again if Mesos refuses its definition, until a deploy asks for that", async () => {
    host.onExecute = ({ print, exit, framework }) => {
      print(`Subscribed with ID ${framework}`, "Submitted task 'web' to agent 'A-1'");
      print(
        `Received status update TASK_ERROR for task '${WEB}'`,
        "  message: 'Task uses",
        "more'",
        "  reason: REASON_TASK_INVALID",
      );
      exit(0);
    };
    await host.start(900);
    expect(host.record(WEB)).toMatchObject({ tries: 1, refusal: expect.stringContaining("Mesos refuses") });
    expect(host.record(WEB).history.slice(-2)).toEqual([
      "    message: 'Task uses\nmore'",
      "    reason: REASON_TASK_INVALID",
    ]);

    await host.client?.reload("web", [WEB]);
    await host.pass(1);
    expect(host.started).toEqual([WEB, WEB]);
  });

  it("keeps its reason if mesos-execute prints that a moment later", async () => {
    host.onExecute = ({ print, framework }) => {
      print(`Subscribed with ID ${framework}`, `Received status update TASK_FAILED for task '${WEB}'`);
      host.clock.after(0.2, () => print("  reason: REASON_CONTAINER_LAUNCH_FAILED"));
    };
    await host.start(2);

    expect(host.record(WEB).history.at(-1)).toBe("    reason: REASON_CONTAINER_LAUNCH_FAILED");
  });

  it("cannot start if its image is for another processor", async () => {
    await host.start();
    host.update("M-0", "TASK_FAILED", {
      message: "curl: [wrong-platform] the image is for arm64, not for amd64'",
    });
    await host.pass(1);

    expect(host.record(WEB).refusal).toBe("the image is for arm64, not for amd64");
  });
});

describe("a further replica", () => {
  const SECOND = id("web-2");
  beforeEach(() => host.install(definitionOf(SECOND)));

  it("waits for a first replica that lacks room, for two minutes at most", async () => {
    host.install(definitionOf(DB, {}, TOO_LARGE));
    await host.start(115);
    expect([host.started, host.record(SECOND).decision]).toEqual([[WEB], { wait: "db-1 must start first" }]);

    await host.pass(10);
    expect(host.started).toEqual([WEB, SECOND]);
  });

  it.each<[string, () => void]>([
    ["was stopped by hand", () => host.files.put(`${host.paths.tasks}/db.paused`, "")],
    ["needs a port, and so waits for an agent", () => host.install(definitionOf(DB, {}, needs("ports", 1)))],
    [
      "fails again and again",
      () => {
        const record = { ...host.record(DB), retryAt: host.clock.now() + 99 };
        host.files.put(`${host.paths.run}/records/${DB}.json`, JSON.stringify(record));
      },
    ],
  ])("does not wait for one that %s", async (_, arrange) => {
    host.install(definitionOf(DB, {}, TOO_LARGE));
    arrange();
    await host.start(2);

    expect(host.started).toEqual([WEB, SECOND]);
  });
});

it("restarts the healthy tasks of services that follow a task, once no replica waits for the room they would leave", async () => {
  host.install(definitionOf(DB));
  host.amend("db", { restarts: ["web"] });
  host.install(definitionOf(id("large-1"), {}, TOO_LARGE));
  host.add(frameworkJson("F", taskJson(WEB)));
  await host.start(30);
  expect([host.started, host.tornDown]).toEqual([[DB], []]);

  host.leadBy({ slaves: [agentJson(1, { resources: { cpus: 2, mem: 9999 } })] });
  await host.pass(60);
  expect([host.started, host.tornDown]).toEqual([[DB, id("large-1"), WEB], ["F"]]);
});

describe("a follower", () => {
  const ROUTES = { [LABELS.routes]: "5 80" };
  const ELSEWHERE = { id: "N", leader: "master@10.0.0.2:5050" };
  beforeEach(() => {
    host.install(definitionOf(DB));
    host.amend("db", { restarts: ["web"] });
    host.add(frameworkJson("F", taskJson(WEB, { labels: ROUTES })));
  });

  it.each<[string, () => void, () => void]>([
    ["another master leads by then", () => undefined, () => host.leadBy(ELSEWHERE)],
    [
      "it succeeds a task that moves",
      () => host.add(frameworkJson("D", taskJson(DB), { labels: [{ key: MOVING_LABEL }] })),
      () => undefined,
    ],
  ])("restarts only when the new task runs, also if %s", async (_, before, meanwhile) => {
    before();
    host.onExecute = (execute) => host.submit(execute, "TASK_STAGING");
    await host.start(2);
    meanwhile();
    await host.pass(10);
    expect(host.tornDown).toEqual([]);

    host.update("M-0", "TASK_RUNNING");
    await host.pass(4);
    expect(host.tornDown).toEqual(["F"]);
  });

  it("still restarts if the leader changes while the routers leave it", async () => {
    host.files.put(`${host.paths.routes}/lag`, "4\n");
    host.files.put(`${host.paths.routes}/public/leaving`, "\n");
    await host.start(3);
    host.leadBy(ELSEWHERE);
    expect(host.tornDown).toEqual([]);

    await host.pass(10);
    expect(host.tornDown).toEqual(["F"]);
  });
});

it("gives a task back to the routers if the leader changes before it has ended", async () => {
  const leaving = `${host.paths.routes}/public/leaving`;
  host.files.put(`${host.paths.routes}/lag`, "4\n");
  host.files.put(leaving, "\n");
  for (const framework of ["F", "G"])
    host.add(frameworkJson(framework, taskJson(WEB, { labels: { [LABELS.routes]: "30 80" } })));
  await host.start(3);
  expect(host.files.read(leaving)).toMatch(/^G /m);

  host.leadBy({ id: "N", leader: "master@10.0.0.2:5050" });
  await host.pass(60);
  expect([host.files.read(leaving)?.trim(), host.tornDown]).toEqual(["", []]);
});

it("retires an earlier definition and the previous version, but not while a deploy changes the service", async () => {
  const [earlier, lock] = ["web-1-20261201000000", `${host.paths.run}/web.service.lock`];
  host.install(definitionOf(earlier, { [LABELS.definition]: "h0" }), false);
  host.files.put(`${host.paths.tasks}/web.previous`, "{}\n");
  host.add(frameworkJson("F", taskJson(earlier, { hash: "h0" })));
  host.files.locked.add(lock);
  await host.start(20);
  expect([host.tornDown, host.files.list(host.paths.tasks).length]).toEqual([["F"], 4]);

  host.files.locked.delete(lock);
  await host.pass(2);
  expect(host.files.list(host.paths.tasks)).toEqual([`${WEB}.json`, "web-1.wanted"]);
  expect([host.started, host.files.list(`${host.paths.run}/records`)]).toEqual([[WEB], [`${WEB}.json`]]);
});

describe("a task with secrets that AWS keeps", () => {
  const variables = [
    { name: "KEY", type: "SECRET", secret: { type: "REFERENCE", reference: { name: "ssm:key" } } },
  ] as const;
  const definition = definitionOf(
    WEB,
    {},
    { command: { shell: false, user: "root", environment: { variables } } },
  );
  beforeEach(() => host.install(definition));

  it("gets their values in a file that is gone when mesos-execute has read it", async () => {
    const stdout = JSON.stringify({ ...definition, name: "s3cret" });
    host.processes.run = async () => ({ code: 0, stdout, stderr: "" });
    host.onExecute = subscribes;
    await host.start();

    expect(host.executes[0]?.definition.name).toBe("s3cret");
    expect([...host.files.texts.values(), ...host.logged].join()).not.toContain("s3cret");
  });

  it("fetches them while no other task does", async () => {
    host.install({ ...definition, name: "db", task_id: { value: DB } });
    const began: number[] = [];
    host.processes.run = async () => {
      began.push(Math.round(host.clock.elapsed()));
      await host.clock.sleep(2);
      return { code: 1, stdout: "", stderr: "no value" };
    };
    await host.start(5);

    expect(began).toEqual([0, 2]);
  });

  it("fails a deploy only after a minute without them, as a new right takes some time", async () => {
    host.processes.run = async () => ({ code: 1, stdout: "", stderr: "no value for KEY\nAccessDenied\n" });
    await host.start(60);
    expect(host.record(WEB)).toMatchObject({ state: "NO_SECRET", failures: 3 });
    expect(host.record(WEB).refusal).toBeUndefined();

    await host.pass(15);
    expect([host.started, host.record(WEB).refusal]).toEqual([[], "no value for KEY; AccessDenied"]);
  });
});

describe("a task with a volume", () => {
  const FILL = id("db-1-fill");
  const volumes = [{ container_path: "/data", host_path: "/volumes/db/data", mode: "RW" }] as const;
  let executors: { id: string }[];
  beforeEach(() => {
    const container: TaskInfo["container"] = { ...definitionOf(DB).container, volumes };
    host.install(definitionOf(DB, {}, { ...needs("volume-db", 1), container }));
    host.leadBy({ slaves: [agentJson(1, { resources: { cpus: 2, mem: 2048, "volume-db": 1 } })] });
    executors = [];
    host.mesos.agentState = async () => ({ id: "A-1", frameworks: [{ id: "F", executors }] });
  });

  it("is filled again at once if a command has torn down the task that fills it", async () => {
    await host.start(5);
    await host.mesos.tearDown("10.0.0.1:5050", host.last);
    await host.pass(6);

    expect(host.started.filter((task) => task === FILL)).toHaveLength(2);
  });

  it("waits until its agent says that nothing uses the volume, then fills it, and then starts", async () => {
    executors = [{ id: "db-1-20261201000000" }];
    await host.start(30);
    expect(host.record(DB).decision).toEqual({
      wait: "db-1-20261201000000 has not ended, and may still use its volumes",
    });

    executors = [];
    await host.pass(2);
    expect(host.executes.at(-1)?.definition).toMatchObject({
      command: {
        arguments: [...FILL_COMMAND, expect.stringContaining('{"path":"/data","subPath":"","fill":"own"')],
      },
      container: {
        volumes: [{ container_path: "image" }, { container_path: "volume-1", host_path: "/volumes/db" }],
      },
    });
    host.update(host.last, "TASK_FINISHED");
    await host.pass(1);
    expect(host.started).toEqual([WEB, FILL, DB]);
  });

  it("goes on moments after a quick end of the old task", async () => {
    executors = [{ id: "db-1-20261201000000" }];
    await host.start(0.3);
    expect(host.record(DB).decision).toEqual({ wait: expect.stringContaining("has not ended") });
    executors = [];
    await host.pass(0.2);

    expect(host.started).toContain(FILL);
  });

  it("asks its agent only once a second during a long wait", async () => {
    executors = [{ id: "db-1-20261201000000" }];
    await host.start(10);
    const ask = jest.spyOn(host.mesos, "agentState");
    await host.pass(10);

    expect(ask).toHaveBeenCalledTimes(10);
  });

  it("is not filled again if its agent is slow to clean up after the task that has filled it", async () => {
    await host.start(5);
    executors = [{ id: FILL }];
    host.update(host.last, "TASK_FINISHED");
    await host.pass(40);
    expect(host.started).not.toContain(DB);

    executors = [];
    await host.pass(5);
    expect(host.started.filter((task) => task !== WEB)).toEqual([FILL, DB]);
  });

  it("starts before all others", async () => {
    await host.start(10);

    expect([host.started, host.record(WEB).decision]).toEqual([[FILL], { wait: "db-1 must start first" }]);
  });

  it.each<[string, () => void]>([
    ["no active agent offers its volumes: volume-db", () => host.leadBy({ slaves: [agentJson(1)] })],
    [
      "the agent with its volumes, 10.0.1.1, does not say what runs there",
      () => (host.mesos.agentState = async () => ({ id: "A-9" })),
    ],
  ])("waits, and lets others start, if %s", async (why, arrange) => {
    arrange();
    await host.start(10);

    expect([host.started, host.record(DB).decision]).toEqual([[WEB], { wait: why }]);
  });

  it.each([
    [65, "is a file or a symbolic link in the image, or lies behind one; name the real folder"],
    [97, "has lost its data or its disk, so its agent lacks /volumes/db/data; see: npx cdktf-mesos status"],
  ])("is refused if the task that fills it exits with %s", async (code, problem) => {
    await host.start();
    host.update("M-0", "TASK_FAILED", { message: `Command exited with status ${code}` });
    await host.pass(5);

    expect(host.record(DB)).toMatchObject({
      state: "BAD_VOLUME",
      refusal: `the volume at "/data" ${problem}`,
    });
    expect(host.started).not.toContain(DB);
  });
});

it("reads etc/periods as a shell did", () => {
  const text =
    "# TICK_SEC=9\r\nexport VIEW_SEC='1'\r\nSTABLE_SEC=0.5 OFFER_SEC=\"2\" # GAP_SEC=9\nAGENTS_SEC=1\n";

  expect(parsePeriods(text)).toEqual({ ...parsePeriods(), VIEW_SEC: 1, STABLE_SEC: 0.5, OFFER_SEC: 2 });
});

it("reads the settings of curl in all forms that it allows", () => {
  const text =
    '# user = no\r\nuser="operator:a \\"b\\""\r\nproto-default = https\r\n  --cacert /ca\ncert: /c\n-k\n';

  expect(Object.fromEntries(parseCurlSettings(text))).toEqual({
    user: 'operator:a "b"',
    "proto-default": "https",
    cacert: "/ca",
    cert: "/c",
    insecure: "",
  });
});

it("names the words in etc/periods that are no settings, and keeps their defaults", () => {
  const ignored: string[] = [];

  expect(
    parsePeriods("\ufeffexport TICK_SEC=3\r\nSTEADY_SEC=2m TICK_SECS=5 # why", (word) => ignored.push(word)),
  ).toEqual(parsePeriods());
  expect(ignored).toEqual(["STEADY_SEC=2m", "TICK_SECS=5"]);
});
