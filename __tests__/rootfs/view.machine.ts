import { Sandbox } from "./sandbox";

const CHECK = { health_check: { type: "TCP" } };

describe("a launcher's view", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
  });
  afterEach(() => sandbox.remove());

  async function bash(script: string): Promise<string> {
    const libraries = ["launcher", "periods", "mesos", "agents", "view"].map(
      (name) => `source '${root}/lib/${name}.sh'`,
    );
    const path = sandbox.write("script", ["set -euo pipefail", ...libraries, script].join("\n"));
    const { code, stdout, stderr } = await sandbox.run(path, []);
    expect([code, stderr]).toEqual([0, ""]);
    return stdout.trimEnd();
  }

  const asked = () => sandbox.calls("curl").length;
  const look = async () => (await bash('view_refresh; cat "$VIEW"')).split("\n");
  /** The lines of tasks, without the word that they begin with. */
  const tasks = async () => (await look()).slice(1).map((line) => line.replace(/^task /, ""));

  it.each<[string, number, object]>([
    ["two of three", 2, { slaves: [{}], recovered_slaves: [{}, {}] }],
    ["none", 0, { slaves: [{}], recovered_slaves: [] }],
    ["all, while the new leader has not read its registry", 1, { slaves: [], recovered_slaves: [] }],
  ])(
    "tells who leads, since when, and how many agents have not come back: %s",
    async (_, lacking, agents) => {
      const state = { leader: "master@10.0.0.5:5050", elected_time: 1234.5, frameworks: [], ...agents };
      sandbox.command("curl", `echo '${JSON.stringify(state)}'`);

      const lines = await look();
      expect(lines.map((line) => line.replace(/\d{10}/, "NOW"))).toEqual([
        `view NOW 10.0.0.5 1234 ${lacking}`,
      ]);
    },
  );

  it.each([
    ["no master answers", "exit 7"],
    ["what answers is no master", "echo '<html>'"],
    ["what answers does not lead", "echo '{}'"],
  ])("tells only when it was asked where %s", async (_, answer) => {
    sandbox.command("curl", answer);
    const path = sandbox.write("script.err", "");

    expect(await bash(`view_refresh 2>'${path}'; cat "$VIEW"`)).toMatch(/^view \d{10}$/);
  });

  it("tells of each task its framework, state, definition, and since when it is in that state", async () => {
    sandbox.mesosRuns(
      {
        id: "web-1-20260101000000",
        hash: "h1",
        framework: "F-1",
        statuses: [{ timestamp: 5 }, { timestamp: 17.9 }],
      },
      { id: "web-2-20260101000000", state: "TASK_STAGING", framework: "F-2" },
    );

    expect(await tasks()).toEqual([
      "web-1-20260101000000 F-1 0 TASK_RUNNING well h1 17",
      "web-2-20260101000000 F-2 0 TASK_STAGING - - 1000",
    ]);
  });

  it.each([
    [CHECK, [{ timestamp: 1 }], "-"],
    [CHECK, [{ timestamp: 1, healthy: false }], "-"],
    [CHECK, [{ timestamp: 1, healthy: true }], "well"],
    [
      CHECK,
      [
        { timestamp: 1, healthy: true },
        { timestamp: 2, healthy: false },
      ],
      "-",
    ],
    [{}, [{ timestamp: 1 }], "well"],
  ])("takes a running task with %j and %j as %s", async (check, statuses, well) => {
    sandbox.mesosRuns({ id: "web-1-20260101000000", statuses, ...check });

    expect((await tasks()).map((line) => line.split(" ")[4])).toEqual([well]);
  });

  it("takes no task for well whose agent does not answer, unless an operator drains it", async () => {
    const ids = ["S0", "S1", "S2"];
    const slaves = ids.map((id, index) => ({ id, active: index === 0, deactivated: index === 2 }));
    const running = ids.map((slave_id, index) => ({
      ...{ id: `web-${index}-20260101000000`, state: "TASK_RUNNING", statuses: [{ timestamp: 1 }] },
      slave_id,
    }));
    const frameworks = [{ id: "F-1", connected: true, tasks: running }];
    const state = { leader: "master@10.0.0.4:5050", elected_time: 1, slaves, frameworks };
    sandbox.command("curl", `echo '${JSON.stringify(state)}'`);

    expect((await tasks()).map((line) => line.split(" ")[4])).toEqual(["well", "-", "well"]);
  });

  it("leaves out what has ended, unless its framework has nobody who would notice", async () => {
    const ended = { id: "web-1-20260101000000", state: "TASK_FAILED" };
    sandbox.mesosRuns({ ...ended, framework: "F-1" }, { ...ended, framework: "F-2", connected: false });

    expect((await tasks()).map((line) => line.split(" ")[1])).toEqual(["F-2"]);
  });

  it("keeps since when a framework has been without its mesos-execute, until it has it again", async () => {
    const task = { id: "web-1-20260101000000", framework: "F-1", connected: false };
    const lines = async () => (await bash('VIEW_SEC=0 view_refresh; cat "$VIEW"')).split("\n").slice(1);
    sandbox.mesosRuns(task);
    const [alone = "", runs = ""] = await lines();
    const first = Number(alone.replace("alone F-1 ", ""));
    expect(first).toBeGreaterThan(1_700_000_000);
    // units that an earlier release started end the framework of any other
    expect(runs).toBe("task web-1-20260101000000 F-1 0 TASK_RUNNING well - 1000");
    sandbox.write("run/view", sandbox.read("run/view").replaceAll(` ${first}`, ` ${first - 50}`));

    expect(await lines()).toEqual([`alone F-1 ${first - 50}`, runs]);
    const ended = [`task web-1-20260101000000 F-1 ${first - 50} TASK_FAILED - - 1000`];
    sandbox.mesosRuns({ ...task, state: "TASK_FAILED" });
    expect([await lines(), await lines()]).toEqual([ended, ended]);
    // nobody would find a task whose address the leader does not know
    const starting = [{ state: "TASK_STARTING", timestamp: 1_000 }];
    sandbox.mesosRuns({ ...task, state: "TASK_RUNNING", statuses: starting });
    expect(await lines()).toEqual([`task web-1-20260101000000 F-1 ${first - 50} TASK_RUNNING well - 1000`]);
    sandbox.mesosRuns({ ...task, connected: true });
    expect(await lines()).toEqual([runs]);
  });

  it("tells of a task without a mesos-execute what its agent knows, where the leader lags behind", async () => {
    const task = (copy: string, agent: string, state: string, ...statuses: object[]) => ({
      ...{ id: `${copy}-20260101000000`, slave_id: agent, state, statuses },
      ...CHECK,
    });
    const sick = (timestamp: number) => ({ state: "TASK_RUNNING", timestamp, healthy: false });
    const framework = (id: string, tasks: object[]) => ({ id, connected: false, recovered: true, tasks });
    const known = [
      framework("F-1", [task("sick-1", "S0", "TASK_RUNNING", sick(10))]),
      framework("F-2", [task("crashed-1", "S0", "TASK_RUNNING", sick(10))]),
      framework("F-3", [task("killed-1", "S0", "TASK_KILLED", { timestamp: 30 })]),
      framework("F-4", [task("silent-1", "S1", "TASK_RUNNING", sick(10))]),
    ];
    const slaves = ["S0", "S1", "S2"].map((id, index) => ({
      ...{ id, pid: `slave(1)@10.0.1.${index}:5051`, active: id !== "S1" },
    }));
    const state = { leader: "master@10.0.0.4:5050", slaves, frameworks: known };
    const executors = (...tasks: object[]) => [{ tasks: tasks.slice(1), completed_tasks: tasks.slice(0, 1) }];
    const healthy = { state: "TASK_RUNNING", timestamp: 20, healthy: true };
    const failed = { state: "TASK_FAILED", timestamp: 20 };
    const agent = {
      frameworks: [
        { id: "F-1", executors: executors({}, task("sick-1", "S0", "TASK_RUNNING", healthy)) },
        { id: "F-2", executors: executors(task("crashed-1", "S0", "TASK_FAILED", failed)) },
        { id: "F-3", executors: executors({}, task("killed-1", "S0", "TASK_RUNNING", healthy)) },
      ],
    };
    const files = [
      sandbox.write("leader", JSON.stringify(state)),
      sandbox.write("agent", JSON.stringify(agent)),
    ];
    sandbox.command("curl", `case "$*" in *:5051/state) cat '${files[1]}' ;; *) cat '${files[0]}' ;; esac`);

    const lines = (await tasks()).filter((line) => !line.startsWith("alone"));

    expect(lines.map((line) => line.replace(/-1-\d{14} F-\d (?:0|\d{10}) /, " "))).toEqual([
      "sick TASK_RUNNING well - 20",
      "crashed TASK_FAILED - - 20",
      "killed TASK_KILLED - - 30",
      "silent TASK_RUNNING - - 10",
    ]);
    expect(sandbox.calls("curl").map((call) => call.at(-1))).toEqual([
      "10.0.0.4:5050/state",
      "10.0.1.0:5051/state",
    ]);
    await bash("VIEW_SEC=0 view_refresh");
    expect(asked()).toBe(3);
  });

  it("tells which frameworks run a copy without a mesos-execute", async () => {
    const id = "web-1-20260101000000";
    sandbox.mesosRuns(
      { id, framework: "F-1", connected: false },
      { id, framework: "F-2" },
      { id: "web-2-20260101000000", framework: "F-3", connected: false },
      { id, framework: "F-4", connected: false },
    );

    expect(await bash("view_refresh; view_alone web-1")).toBe("F-1\nF-4");
  });

  it("is as before, but newer, while nothing has changed: jq is slow to start", async () => {
    sandbox.mesosRuns({ id: "web-1-20260101000000" }, { id: "web-2-20260101000000" });
    const before = await look();
    const later = 'launcher_now() { printf -v "$1" 4000000000; }; jq() { return 9; }';
    const after = await bash(`${later}; view_refresh; cat "$VIEW"`);

    expect(before).toHaveLength(3);
    expect(after.split("\n")).toEqual([
      before[0]?.replace(/^view \d+/, "view 4000000000"),
      ...before.slice(1),
    ]);
  });

  it("is made anew after another launcher wrote one, which may show another state", async () => {
    sandbox.mesosRuns({ id: "web-1-20260101000000" });
    const [, ...before] = await look();
    sandbox.write("run/view", "view 1000 10.0.0.4 1 0\n");

    expect((await look()).slice(1)).toEqual(before);
  });

  it("is made anew after the leader did not answer in the second of the last view", async () => {
    sandbox.mesosRuns({ id: "web-1-20260101000000" });
    const [header = "", ...before] = await look();
    sandbox.write("run/view", `${header.split(" ").slice(0, 2).join(" ")}\n`);
    const after = (await bash('VIEW_SEC=0 view_refresh; cat "$VIEW"')).split("\n");

    expect(after[0]?.split(" ").slice(2)).toEqual(header.split(" ").slice(2));
    expect(after.slice(1)).toEqual(before);
  });

  it("is asked for once by many at once", async () => {
    sandbox.mesosRuns();
    await bash("for one in {1..20}; do view_refresh & done; wait");

    expect(asked()).toBe(1);
  });

  it("is asked for again when it is too old, and when it must be newer than something", async () => {
    sandbox.mesosRuns();
    const now = Math.floor(Date.now() / 1000);
    sandbox.write("run/view", `view ${now - 100} 10.0.0.4 1 0\n`);
    await bash("view_refresh");
    expect(asked()).toBe(1);

    await bash("VIEW_SEC=1000 view_refresh");
    expect(asked()).toBe(1);
    await bash("launcher_now now; VIEW_SEC=1000 view_refresh $now");
    expect(asked()).toBe(2);
  });
});
