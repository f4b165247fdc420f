import { rmSync } from "node:fs";
import { Sandbox } from "./sandbox";

const GENERATION = "20260101000000";
const UNITS = "etc/systemd/system/multi-user.target.wants";

/** Resources of a service that runs on every agent. */
const PORT = [{ name: "ports", type: "RANGES", ranges: { range: [{ begin: 80, end: 80 }] } }];

describe("a further copy of a service that could start", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.relocate("launcher/lib/units.sh", "/etc/systemd/system");
    for (const copy of ["db-1", "web-1", "web-2"]) want(copy);
    runs("web-1");
  });
  afterEach(() => sandbox.remove());

  /** Has this host launch a copy. */
  function want(copy: string, resources: readonly object[] = []): void {
    const task = `${copy}-${GENERATION}`;
    sandbox.write(`launcher/tasks/${task}.json`, JSON.stringify({ resources }));
    sandbox.write(`launcher/tasks/${copy}.wanted`, `${task} hash ${GENERATION}\n`);
    sandbox.write(`${UNITS}/mesos-task@${task}.service`, "");
  }

  function runs(...copies: string[]): void {
    const tasks = copies.map((copy) => `task ${copy}-${GENERATION} F-${copy} 0 TASK_RUNNING well hash 900\n`);
    sandbox.write("run/view", `view 1000 10.0.0.4 500 0\n${tasks.join("")}`);
  }

  /** The final decisions, if a copy could start at each of these times. */
  async function decisions(copy: string, ...times: number[]): Promise<string[]> {
    const libraries = ["launcher", "periods", "mesos", "agents", "record", "view", "units", "room"];
    const script = sandbox.write(
      "script",
      [
        "set -euo pipefail",
        ...libraries.map((name) => `source '${root}/lib/${name}.sh'`),
        ...times.map(
          (now) => `decision=start; room_yield decision ${copy}-${GENERATION} ${now}; echo "$decision"`,
        ),
      ].join("\n"),
    );
    const { code, stdout, stderr } = await sandbox.run(script, []);
    expect([code, stderr]).toEqual([0, ""]);
    return stdout.trimEnd().split("\n");
  }

  const WAITS = "wait db-1 must start first";

  it("waits for a first copy that does not run, and for two minutes at most", async () => {
    expect(await decisions("web-2", 1000, 1119, 1120)).toEqual([WAITS, WAITS, "start"]);
    expect(await decisions("web-1", 1000)).toEqual(["start"]);
  });

  it.each<[string, () => void]>([
    ["runs", () => runs("web-1", "db-1")],
    ["was stopped by hand", () => rmSync(sandbox.path(`${UNITS}/mesos-task@db-1-${GENERATION}.service`))],
    ["fails again and again", () => sandbox.write(`run/db-1-${GENERATION}/rest`, "1001 3\n")],
    ["waits for an agent, as it runs on every one", () => want("db-1", PORT)],
  ])("starts if the other one %s", async (_, happen) => {
    happen();

    expect(await decisions("web-2", 1000)).toEqual(["start"]);
  });

  it("waits, also as a first copy, for a task with volumes, unless that waits for their agent", async () => {
    const task = `db-1-${GENERATION}`;
    sandbox.write(
      `launcher/tasks/${task}.json`,
      JSON.stringify({ volumes: [{ host_path: "/volumes/db/data" }] }),
    );
    runs();

    expect(await decisions("web-1", 1000, 1120)).toEqual([WAITS, "start"]);
    sandbox.write(`run/${task}/decision`, "wait no active agent offers its volumes: volume-db@agent-1\n");
    expect(await decisions("web-1", 1000)).toEqual(["start"]);
  });

  it("starts if its service runs on every agent", async () => {
    want("web-2", PORT);

    expect(await decisions("web-2", 1000)).toEqual(["start"]);
  });
});
