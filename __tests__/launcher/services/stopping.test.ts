import { serviceLock } from "../../../machines/runtime/model/paths";
import { recordFile } from "../../../machines/launcher/model/record";
import { definitionOf, frameworkJson, masterState, taskJson, jobRecord } from "../support/mesos-state";
import { FIRST, Master, SECOND, SILENT } from "./master";

const [OLD, NEW, OTHER] = [`web-1-${FIRST}`, `web-1-${SECOND}`, `web-2-${FIRST}`];
const ALIKE = [`web-1-1-${FIRST}`, `webs-1-${FIRST}`];
const FILES_OF_OTHERS = [`web-1-1-${FIRST}.json`, "web-1-1.wanted", `webs-1-${FIRST}.json`, "webs-1.wanted"];

let master: Master;

beforeEach(() => {
  master = new Master();
  master.install(definitionOf(OLD, { "cdktf-mesos:definition": "h0" }), false);
  for (const task of [NEW, OTHER, ...ALIKE]) master.install(definitionOf(task));
  master.runs({ id: OLD, hash: "h0" }, NEW, OTHER, ...ALIKE);
});

describe("stop-task", () => {
  it("removes the files of tasks and ends them, and can be repeated", async () => {
    master.noteFailures(OLD);
    const stderr = `stop-task: ${OLD} is stopped\nstop-task: ${OTHER} is stopped\n`;

    for (let times = 0; times < 2; times++)
      expect(await master.command("stop-task", [OLD, OTHER])).toEqual({ ...SILENT, stderr });

    expect(master.tornDown).toEqual(["F-1", "F-3"]);
    expect([master.read(`${OLD}.json`), master.files.exists(recordFile(master, OLD))]).toEqual(["", false]);
  });

  it("also ends the task that fills its volumes, and its definition under another id", async () => {
    master.runs({ id: `web-1-fill-${FIRST}`, hash: "-" }, { id: "web-1-20250101000000", hash: "h0" }, NEW);
    await master.command("stop-task", [OLD]);

    expect(master.tornDown).toEqual(["F-1", "F-2"]);
  });

  it("ends a task that the launcher has started just before the reload", async () => {
    master.runs();
    master.reloaded.push = () => (master.runs(NEW), 1);
    await master.command("stop-task", [NEW]);

    expect(master.tornDown).toEqual(["F-1"]);
  });

  it("tries again for 15 seconds if Mesos does not end a task", async () => {
    master.mesos.tearDown = async () => false;

    expect(await master.command("stop-task", [NEW])).toMatchObject({
      code: 1,
      stderr: "stop-task: web still runs, in these frameworks: F-2\n",
    });
    expect(master.clock.elapsed()).toBe(14);
  });
});

describe("stop-service", () => {
  const stop = (...names: string[]) => master.command("stop-service", names);

  it("ends all tasks of the service at once on the leading host, and removes all its files", async () => {
    for (const file of ["web.paused", "web.previous", "web.amendment", "web-3.wanted"]) master.put(file, "");

    expect(await stop("web")).toMatchObject({ code: 0, stdout: "" });
    expect([master.tornDown, master.clock.elapsed()]).toEqual([["F-1", "F-2", "F-3"], 0]);
    expect(master.names()).toEqual(FILES_OF_OTHERS);
  });

  it("ends a framework whose task has ended", async () => {
    const completed_tasks = [taskJson(NEW, { state: "TASK_FAILED" })];
    master.state = masterState([frameworkJson("F", undefined, { completed_tasks })]);
    await stop("web");

    expect(master.tornDown).toEqual(["F"]);
  });

  it("stops several services with two requests for the state", async () => {
    const asked = jest.spyOn(master.mesos, "state");

    expect((await stop("webs", "web", "web-1", "web")).code).toBe(0);
    expect([master.names(), master.tornDown.length, asked.mock.calls.length]).toEqual([[], 5, 2]);
  });

  it("fails for a service that cannot be ended, and removes the others", async () => {
    const { tearDown } = master.mesos;
    master.mesos.tearDown = async (leader, framework) => framework !== "F-5" && tearDown(leader, framework);

    expect(await stop("web", "webs", "web-1")).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/\nstop-service: webs still runs, in these frameworks: F-5\n$/),
    });
    expect(master.names()).toEqual(["webs-1.wanted"]);
  });

  it("leaves the tasks to the leading host at first, and notices quickly that they are gone", async () => {
    master.follow();
    master.clock.after(1.1, () => master.runs());

    expect((await stop("web")).code).toBe(0);
    expect([master.tornDown, master.clock.elapsed()]).toEqual([[], 1.125]);
  });

  it("ends them after 3 seconds on another host, but does not fight a leader that starts them again", async () => {
    master.follow();
    master.runs(NEW);
    master.mesos.tearDown = async (_, framework) => {
      master.state = { ...masterState([frameworkJson(`${framework}+`, taskJson(NEW))]) };
      master.follow();
      return master.tornDown.push(framework) > 0;
    };

    expect(await stop("web")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("stop-service: ending framework F-1 of web\n"),
    });
    expect([master.tornDown, master.clock.elapsed()]).toEqual([["F-1"], 3]);
  });

  it("waits for agents that a new leader lacks, and ends the tasks that come back with them", async () => {
    master.runs();
    master.lackAgent();
    master.clock.after(20, () => (master.state = masterState([frameworkJson("F", taskJson(NEW))])));

    expect([(await stop("web")).code, master.tornDown]).toEqual([0, ["F"]]);
  });

  it.each([
    [0, 90],
    [600, 105],
  ])(
    "waits no longer than they have to come back, if the leader's clock is %i s ahead",
    async (ahead, seconds) => {
      master.runs();
      master.lackAgent();
      master.clock.offset -= ahead;

      expect([(await stop("web")).code, master.clock.elapsed()]).toEqual([0, seconds]);
    },
  );

  it("fails until a leading master answers, if the service was here", async () => {
    master.state = undefined;
    for (let times = 0; times < 2; times++)
      expect(await stop("web")).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("web was stopped on this master, but no leading master"),
      });

    master.runs(NEW);
    expect([(await stop("web")).code, master.names()]).toEqual([0, FILES_OF_OTHERS]);
  });

  it("only warns if no leading master answers, and the service was never here", async () => {
    master.state = undefined;

    expect(await stop("db")).toEqual({
      ...SILENT,
      stderr:
        "stop-service: db was not installed on this master, and no leading master answers, so it may run elsewhere\n",
    });
  });

  it("removes a job", async () => {
    master.files.put(`${master.paths.jobs}/report.json`, "{}");
    master.files.put(`${master.paths.jobs}/report.job`, jobRecord());

    expect((await stop("report")).code).toBe(0);
    expect(master.files.exists(`${master.paths.jobs}/report.job`)).toBe(false);
  });
});

describe("stop and start", () => {
  it("end the tasks of the service alone after the launcher knows, and start them again without a wait", async () => {
    const before = master.names();
    const seen: unknown[] = [];
    master.reloaded.push = () => seen.push([master.names().includes("web.paused"), master.tornDown.length]);
    for (const task of [NEW, ...ALIKE]) master.noteFailures(task);

    await master.request("stop", { name: "web" });
    expect(master.tornDown).toEqual(["F-1", "F-2", "F-3"]);
    await master.request("start", { name: "web" });

    expect(seen).toEqual([
      [true, 0],
      [false, 3],
    ]);
    expect(master.names()).toEqual(before);
    expect([NEW, ...ALIKE].map(master.hasFailures)).toEqual([false, true, true]);
  });

  it("fails if a colleague starts the service before its tasks have ended", async () => {
    master.reloaded.push = () => (master.files.remove(`${master.paths.tasks}/web.paused`), 0);

    expect(await master.failure("stop", { name: "web" })).toBe(
      "a deploy or start has started web meanwhile; to stop it, run this command again",
    );
  });

  it.each<[string, () => unknown]>([
    ["still runs, in these frameworks: F-1 F-2 F-3", () => (master.mesos.tearDown = async () => true)],
    [
      "was stopped on this master, but no leading master answers, so it may still run elsewhere",
      () => (master.state = undefined),
    ],
  ])("fail if it %s", async (message, arrange) => {
    arrange();

    expect(await master.failure("stop", { name: "web" })).toBe(`web ${message}`);
    expect(master.names()).toContain("web.paused");
  });

  it("leave no file for a service that is not here", async () => {
    await master.request("stop", { name: "db" });
    expect(master.names()).not.toContain("db.paused");
  });
});

describe("restart-replica", () => {
  it.each([
    ["ends the replica on the leading host", true, "3", ["F-1", "F-2"]],
    ["ends the replica on the only launcher", false, "1", ["F-1", "F-2"]],
    ["ends nothing on another host", false, "3", []],
  ])("%s, and forgets its failures", async (_, isLeading, launchers, ended) => {
    if (!isLeading) master.follow();
    master.files.put(`${master.paths.root}/etc/launchers`, `${launchers}\n`);
    for (const task of [NEW, OTHER]) master.noteFailures(task);

    await master.request("restart-replica", { replica: "web-1" });
    expect([master.tornDown, [NEW, OTHER].map(master.hasFailures)]).toEqual([ended, [false, true]]);
  });

  it("spares the task that the launcher starts next", async () => {
    master.mesos.tearDown = async (_, framework) => {
      master.state = masterState([frameworkJson("next", taskJson(OTHER))]);
      return master.tornDown.push(framework) > 0;
    };

    await master.request("restart-replica", { replica: "web-2" });
    expect(master.tornDown).toEqual(["F-3"]);
  });
});

/** The message with which a command or a request for one name fails; undefined if it succeeds. */
async function failureOf(change: string, name: string): Promise<string | undefined> {
  if (change === "stop" || change === "start") return master.failure(change, { name });
  if (change === "restart-replica") return master.failure(change, { replica: name });
  const { code, stderr } = await master.command(change, [name]);
  return code === 0 ? undefined : stderr;
}

it.each([
  ["stop-task", OTHER],
  ["stop-service", "web"],
  ["stop", "web"],
  ["restart-replica", "web-2"],
])("%s lets the routers leave a task before it ends", async (command, name) => {
  master.files.put(`${master.paths.routes}/lag`, "4\n");
  master.files.put(`${master.paths.routes}/public/leaving`, "\n");
  master.runs({ id: OTHER, labels: { "cdktf-mesos:routes": "10 80" } });
  let early: string[] | undefined;
  master.clock.after(13.9, () => (early = [...master.tornDown]));

  expect(await failureOf(command, name)).toBeUndefined();
  expect([early, master.tornDown, master.clock.elapsed()]).toEqual([[], ["F-1"], 14]);
});

it.each([
  ["start", "db"],
  ["restart-replica", "web-3"],
])("%s fails without a definition", async (command, name) => {
  expect(await failureOf(command, name)).toBe(`${name}: this master has no definition of it; deploy it`);
});

it.each([
  ["stop-service", "web"],
  ["stop", "web"],
  ["start", "web"],
  ["restart-replica", "web-1"],
])("%s waits for another change of the service, and refuses a bad name", async (command, name) => {
  master.files.locked.add(serviceLock(master.paths, "web"));

  expect(await failureOf(command, name)).toContain("another change of web has been running");
  expect(await failureOf(command, "../x")).toContain("a task's name is a DNS label");
  expect([master.tornDown, master.reloaded]).toEqual([[], []]);
});

it.each([
  ["stop-service", "NAME..."],
  ["amend-services", "FILE [--owner=OWNER [--project=ID|--importer=ID] [JOB]...]"],
])("%s prints its usage", async (command, usage) => {
  expect(await master.command(command, [])).toEqual({
    code: 2,
    stdout: "",
    stderr: `usage: ${command} ${usage}\n`,
  });
});
