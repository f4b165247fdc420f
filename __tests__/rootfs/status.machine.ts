import { rmSync } from "node:fs";
import { join } from "node:path";

import { Sandbox } from "./sandbox";

const [DB, WEB] = ["db-1-20260101000000", "web-2-20260101000000"];

describe("status", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.command(
      "systemctl",
      `[[ $* == *@web-2-* ]] && echo ActiveState=activating || echo ActiveState=active; echo NRestarts=3`,
    );
  });

  afterEach(() => sandbox.remove());

  async function status(): Promise<unknown> {
    const { code, stdout, stderr } = await sandbox.run(join(root, "bin/status"), []);
    expect([code, stderr]).toEqual([0, ""]);
    return JSON.parse(stdout);
  }

  function declare(task: string, service: string, updates: string, image?: string): void {
    const container = image && { mesos: { image: { docker: { name: image } } } };
    sandbox.write(`launcher/tasks/${task}.json`, JSON.stringify({ name: service, container }));
    sandbox.write(`run/${task}/updates`, updates);
    sandbox.write(`run/${task}/decision`, "go\n");
  }

  it("is an empty list where nothing is launched", async () => {
    expect(await status()).toEqual([]);
  });

  it("tells image, unit, restarts and last state of each task when no master answers", async () => {
    declare(DB, "db", "1 TASK_STARTING\n2 TASK_RUNNING\n", "mongo:3.4");
    declare(WEB, "web", "");
    rmSync(sandbox.path(`run/${WEB}/decision`));

    expect(await status()).toEqual([
      {
        task: DB,
        service: "db",
        image: "mongo:3.4",
        unit: "active",
        restarts: 3,
        state: "TASK_RUNNING",
        decision: "go",
        mesos: [],
      },
      {
        task: WEB,
        service: "web",
        image: null,
        unit: "activating",
        restarts: 3,
        state: "",
        decision: "",
        mesos: [],
      },
    ]);
  });

  it("fails instead if it must tell what runs", async () => {
    declare(DB, "db", "2 TASK_RUNNING\n");

    expect(await sandbox.run(join(root, "bin/status"), ["--must-answer"])).toEqual({
      code: 1,
      stdout: "",
      stderr: "no leading Mesos master answers, so nobody knows what runs\n",
    });
  });

  it("tells what Mesos says of each copy, whatever the definition, also when it says it of two frameworks", async () => {
    declare(DB, "db", "2 TASK_RUNNING\n");
    const network = { network_infos: [{ ip_addresses: [{ ip_address: "10.32.0.1" }] }] };
    const running = { id: DB, state: "TASK_RUNNING", slave_id: "S0" };
    const state = {
      leader: "master@10.0.0.4:5050",
      slaves: [{ id: "S0", hostname: "10.0.1.5" }],
      frameworks: [
        {
          id: "F-1",
          connected: true,
          tasks: [{ ...running, statuses: [{}, { healthy: true, container_status: network }] }],
        },
        {
          id: "F-0",
          connected: false,
          tasks: [
            { ...running, id: "db-1-20250101000000", statuses: [] },
            { id: "other-db-1-20260101000000", state: "TASK_RUNNING", slave_id: "S1", statuses: [] },
          ],
        },
        { id: "F-2", connected: true, tasks: [] },
      ],
    };
    sandbox.command("curl", `echo '${JSON.stringify(state)}'`);

    const seen = { state: "TASK_RUNNING", agent: "10.0.1.5" };
    expect(await status()).toMatchObject([
      {
        task: DB,
        mesos: [
          { ...seen, task: DB, framework: "F-1", connected: true, healthy: true, address: "10.32.0.1" },
          {
            ...seen,
            task: "db-1-20250101000000",
            framework: "F-0",
            connected: false,
            healthy: null,
            address: null,
          },
        ],
      },
    ]);
  });

  it("tells which of a copy's tasks are of the definition that is wanted", async () => {
    declare(DB, "db", "2 TASK_RUNNING\n");
    declare(WEB, "web", "");
    sandbox.write("launcher/tasks/db-1.wanted", `${DB} new 20260101000000\n`);
    sandbox.mesosRuns(
      { id: DB, hash: "new", slave_id: "S0" },
      { id: "db-1-20250101000000", hash: "old", slave_id: "S0" },
      { id: WEB, hash: "any", slave_id: "S0" },
    );

    const told = (await status()) as { task: string; mesos: { task: string; declared: boolean }[] }[];

    expect(told.map(({ mesos }) => mesos.map(({ task, declared }) => [task, declared]))).toEqual([
      [
        [DB, true],
        ["db-1-20250101000000", false],
      ],
      // nothing is wanted of it here
      [[WEB, true]],
    ]);
  });

  it("takes a declared task for well if the units do", async () => {
    declare(DB, "db", "2 TASK_RUNNING\n");
    sandbox.write("launcher/tasks/db-1.wanted", `${DB} new 20260101000000\n`);
    const task = { id: DB, hash: "new", slave_id: "S0" };
    const check = { ...task, health_check: { type: "HTTP" } };
    sandbox.mesosRuns(
      { ...check, framework: "F-1", statuses: [{ timestamp: 1, healthy: true }] },
      { ...check, framework: "F-2", statuses: [{ timestamp: 1, healthy: false }] },
      // it has not been healthy yet
      { ...check, framework: "F-3", statuses: [{ timestamp: 1 }] },
      { ...task, framework: "F-4" },
      { ...task, hash: "old", framework: "F-5" },
      { ...task, framework: "F-6", state: "TASK_KILLING" },
    );

    const [copy] = (await status()) as [{ mesos: { well: boolean }[] }];

    expect(copy.mesos.map(({ well }) => well)).toEqual([true, false, false, true, false, false]);
  });

  describe("of a copy that is lost", () => {
    const AGENT = { resources: { cpus: 2, mem: 1000, ports: "[80-80, 31000-32000]" }, active: true };
    const needs = (mem: number) => [
      { name: "cpus", type: "SCALAR", scalar: { value: 0.2 } },
      { name: "mem", type: "SCALAR", scalar: { value: mem } },
      { name: "ports", type: "RANGES", ranges: { range: [{ begin: 80, end: 80 }] } },
    ];

    /** Has Mesos answer with these agents, and with one former task, whose agent was lost. */
    function answer(slaves: readonly object[], tasks: readonly object[] = []): void {
      const removed = { state: "TASK_KILLED", reason: "REASON_FRAMEWORK_REMOVED" };
      const lost = { state: "TASK_LOST", reason: "REASON_AGENT_REMOVED", message: "health check timed out" };
      const task = { task_id: { value: DB }, state: "TASK_LOST", statuses: [lost, removed] };
      sandbox.write(
        "state.json",
        JSON.stringify({ leader: "master@10.0.0.4:5050", slaves, frameworks: [{ id: "F-1", tasks }] }),
      );
      sandbox.write("tasks.json", JSON.stringify({ get_tasks: { completed_tasks: [task] } }));
      sandbox.command(
        "curl",
        `case "$*" in */state) cat '${sandbox.path("state.json")}' ;; *) cat '${sandbox.path("tasks.json")}' ;; esac`,
      );
    }

    function declareNeeds(mem: number): void {
      const definition = { name: "db", task_id: { value: DB }, resources: needs(mem) };
      sandbox.write(`launcher/tasks/${DB}.json`, JSON.stringify(definition));
    }

    it("tells that its agent does not answer, unless an operator drains it", async () => {
      declareNeeds(500);
      const tasks = ["S0", "S1"].map((slave_id) => ({
        id: DB,
        state: "TASK_RUNNING",
        slave_id,
        statuses: [],
      }));
      answer(
        [
          { id: "S0", hostname: "10.0.1.5", active: false },
          { id: "S1", hostname: "10.0.1.6", active: false, deactivated: true },
        ],
        tasks,
      );

      expect(await status()).toMatchObject([{ mesos: [{ reachable: false }, { reachable: true }] }]);
    });

    it.each([
      ["has room for it", { used_resources: { cpus: 1.8, mem: 500 } }, "its agent was lost"],
      [
        "lacks memory",
        { used_resources: { mem: 501 } },
        /^its agent was lost; no agent has this free: 0.2 CPUs, 500 MiB, port 80$/,
      ],
      ["lacks the port", { used_resources: { ports: "[80-80]" } }, /; no agent has this free: /],
      ["does not answer", { active: false }, /; no agent has this free: /],
    ])("tells how it ended and what it waits for if another agent %s", async (_what, agent, why) => {
      declareNeeds(500);
      answer([{ id: "S1", hostname: "10.0.1.6", ...AGENT, ...agent }]);

      expect(await status()).toEqual([
        expect.objectContaining({
          state: "",
          last_state: "TASK_LOST",
          why: expect.stringMatching(why) as string,
        }),
      ]);
    });

    it("names the limit of memory that it has exceeded, which the message lacks", async () => {
      declareNeeds(500);
      answer([{ id: "S1", ...AGENT }]);
      const limitation = { resources: [{ name: "mem", scalar: { value: 532 } }] };
      const statuses = [
        { state: "TASK_FAILED", message: "Memory limit exceeded: \nMEMORY STATISTICS", limitation },
      ];
      const task = { task_id: { value: DB }, state: "TASK_FAILED", statuses };
      sandbox.write("tasks.json", JSON.stringify({ get_tasks: { completed_tasks: [task] } }));

      expect(await status()).toMatchObject([{ why: "Memory limit exceeded: 532 MiB" }]);
    });

    it("tells why its volumes could not be filled", async () => {
      declareNeeds(500);
      answer([{ id: "S1", ...AGENT }]);
      const statuses = [{ state: "TASK_FAILED", message: "Path '/db' in HOST_PATH volume does not exist" }];
      const fill = { task_id: { value: DB.replace(/\d{14}$/, "fill-$&") }, state: "TASK_FAILED", statuses };
      sandbox.write("tasks.json", JSON.stringify({ get_tasks: { completed_tasks: [fill] } }));

      expect(await status()).toMatchObject([{ why: statuses[0]?.message }]);
    });

    it("tells that something else must happen first, and before all that it is refused", async () => {
      declareNeeds(500);
      answer([]);
      sandbox.write(`run/${DB}/decision`, "wait 2 agents have not come back to the new leader\n");
      expect(await status()).toMatchObject([{ why: "2 agents have not come back to the new leader" }]);

      sandbox.write(`run/${DB}/updates`, "1 TASK_ERROR\n");
      expect(await status()).toMatchObject([
        { why: "Mesos refuses the definition (TASK_ERROR); correct the task and deploy again" },
      ]);
    });
  });
});
