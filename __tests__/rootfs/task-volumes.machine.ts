import { existsSync } from "node:fs";
import { join } from "node:path";

import { eventually, Sandbox } from "./sandbox";

const TASK = "db-1-20260201000000";
const VOLUME = "volume-data@nas";
const IMAGE = { type: "DOCKER", docker: { name: "app:1" } };

const started = (leader: string, ...last: string[]) => [
  `Subscribed with ID ${leader}-0001`,
  "Submitted task",
  ...last,
];
const FINISHED = started("M1", "Received status update TASK_FINISHED for task 'cdktf-mesos-fill'");

describe("run-task, for a task with a volume,", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    const volumes = [{ container_path: "/var/run/db", host_path: "/volumes/data/data", mode: "RW" }];
    const resources = [{ name: "cpus" }, { name: VOLUME }];
    sandbox.write(
      `launcher/tasks/${TASK}.json`,
      JSON.stringify({ resources, container: { mesos: { image: IMAGE }, volumes } }),
    );
    sandbox.write("launcher/tasks/db-1.wanted", `${TASK} - 20260201000000\n`);
    sandbox.write("launcher/etc/periods", "TICK_SEC=0.1\nVIEW_SEC=0\n");
    sandbox.command(
      "curl",
      `case "$*" in *:5050/state) cat "$HOME/master" ;; *nas:5051/state) cat "$HOME/agent" ;; */teardown) ;; *) exit 22 ;; esac`,
    );
    sandbox.command(
      "mesos-execute",
      'if [[ $* == *fill.json* ]]; then cat "$HOME/fill"; else cat "$HOME/task"; fi',
    );
    prints(FINISHED, started("M1"));
    masterKnows();
    agentRuns();
  });
  afterEach(() => sandbox.remove());

  function prints(fill: string[], task: string[] = []): void {
    for (const [name, lines] of Object.entries({ fill, task })) sandbox.write(name, `${lines.join("\n")}\n`);
  }

  function masterKnows({ active = true, frameworks = [] as object[] } = {}): void {
    const slaves = [
      { id: "S0", active: true, pid: "slave(1)@other:5051", resources: { cpus: 2 } },
      { id: "S1", active, pid: "slave(1)@nas:5051", resources: { [VOLUME]: 1 } },
    ];
    const state = { id: "M1", leader: "master@10.0.0.4:5050", elected_time: 1, slaves, frameworks };
    sandbox.write("master", JSON.stringify(state));
  }

  function agentRuns(...executors: object[]): void {
    sandbox.write("agent", JSON.stringify({ id: "S1", frameworks: [{ executors }] }));
  }

  const run = () => sandbox.run(join(root, "bin/run-task"), [TASK]);
  const decides = (words: string) => {
    const file = `run/${TASK}/decision`;
    return eventually(() => existsSync(sandbox.path(file)) && sandbox.read(file).includes(words));
  };

  it("waits until its agent says that nothing uses the volume, then fills it, and then starts", async () => {
    masterKnows({ active: false });
    sandbox.write("agent", "");
    const ended = run();
    await decides(`no active agent offers its volumes: ${VOLUME}`);
    masterKnows();
    await decides("the agent with its volumes, nas, does not say what runs there");
    agentRuns({ id: "db-1-20260101000000" });
    await decides("db-1-20260101000000 has not ended");
    agentRuns({ id: "old-name-1-20260101000000", completed_tasks: [{ resources: { [VOLUME]: 1 } }] });
    await decides("old-name-1-20260101000000 has not ended");
    expect((await sandbox.run(join(root, "bin/wait-service"), ["db", "0"])).stderr).toContain(
      "db-1 waits: old-name-1-20260101000000 has not ended, and may still use its volumes\n",
    );
    const fill = { id: "db-1-fill-20260101000000", state: "TASK_FINISHED", statuses: [] };
    agentRuns({ id: fill.id });
    masterKnows({ frameworks: [{ id: "F-9", connected: false, tasks: [fill] }] });
    await eventually(() => sandbox.calls("curl").flat().includes("frameworkId=F-9"));
    expect(sandbox.calls("mesos-execute")).toEqual([]);

    agentRuns({ id: "db-1-1-20260101000000", tasks: [{ resources: { cpus: 1 } }] });

    expect((await ended).code).toBe(0);
    expect(sandbox.calls("mesos-execute").map(([, task]) => task?.split("/").at(-1))).toEqual([
      "fill.json",
      `${TASK}.json`,
    ]);
    expect(JSON.parse(sandbox.read(`run/${TASK}/fill.json`))).toMatchObject({
      resources: [{ name: "cpus" }, { name: VOLUME }],
      command: {
        arguments: ["bash", "-c", sandbox.read("launcher/bin/fill-volumes"), "fill-volumes", "/var/run/db"],
      },
      container: {
        volumes: [
          { container_path: "image", mode: "RO", image: IMAGE },
          { container_path: "volume-1", mode: "RW", host_path: "/volumes/data" },
        ],
      },
    });
  });

  it.each([
    [65, "is a file or a symbolic link in the image, or lies behind one; name the real folder"],
    [97, "has lost its data or its disk, so its agent lacks /volumes/data/data; see: npx cdktf-mesos status"],
  ])("does not start it if the fill exits with %s, and a deploy says why at once", async (code, why) => {
    prints(
      started(
        "M1",
        "Received status update TASK_FAILED for task",
        `  message: 'Command exited with status ${code}'`,
      ),
    );

    await run();

    expect(sandbox.calls("mesos-execute")).toHaveLength(1);
    expect((await sandbox.run(join(root, "bin/wait-service"), ["db", "600"])).stderr).toContain(
      `wait-service: db: the volume at "/var/run/db" ${why}\n`,
    );
  });

  it("gives up if another master leads than the one that found the volume free", async () => {
    prints(FINISHED, started("M2"));

    expect(await run()).toMatchObject({
      code: 75,
      stdout: expect.stringContaining("the leading master has changed"),
    });
  });
});
