import { EXIT_CODES } from "../../../machines/protocol/exit-codes";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { SEAL } from "../../../machines/protocol/backup-format";
import { ownBytes } from "../../../client/cluster/ssh/login-shell";
import { outputOf, streamOf } from "../../../client/cluster/ssh/stream";
import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { machineNamed } from "../../../cli/commands/replace";
import { allowingLoss, volumesIn } from "../../../client/cluster/volumes/deployed-volumes";
import { refuseShared } from "../../../cli/commands/move-data/declared-volumes";
import { lacksCapacity, mayRestart } from "../../../cli/commands/move-data/free-capacity";
import { runningTask } from "../../../cli/commands/move-data/index";
import { readState, volumeRemarks, volumeTable } from "../../../client/cluster/volumes/volume-states";
import { eventually, Sandbox } from "../../rootfs/sandbox";

const TOOL = join(__dirname, "../../../client/cluster");
const FOLDER = { id: "1", agent: "agent-1", host: "192.0.2.1", machine: "shop-agent-1" };
const DISK = {
  ...FOLDER,
  disk: { id: "vol-1", region: "eu-west-1", address: "aws_ebs_volume.a", kept: true },
};

let box: Sandbox;
beforeEach(() => void (box = new Sandbox()));
afterEach(() => box.remove());

describe("volumes of a stack", () => {
  const volumes = volumesIn(
    {
      mesos_volumes_shop: { value: { a: DISK, b: FOLDER, c: FOLDER, d: DISK, e: FOLDER, f: FOLDER } },
      mesos_volumes_other: { value: { z: { ...FOLDER, host: "192.0.2.9" } } },
    },
    ["192.0.2.1"],
  );

  it("are those of the cluster", () => {
    expect(volumes).toHaveLength(6);
    expect(volumes[1]).toMatchObject({
      folder: "/var/lib/cdktf-mesos-volumes/shop/b",
      resource: "volume-b@agent-1",
    });
    expect(allowingLoss(volumes.slice(0, 1), "snap-1")).toEqual({
      TF_VAR_mesos_volume_sources: '{"shop/a":"snap-1"}',
    });
  });

  it("are listed with their problems and fixes", () => {
    const output = `a ok ${9 * 2 ** 30} ${2 ** 30} failed 1000\nb ok 89 11 none 0\nc no-data 0 0 ok 19000\nd no-disk 0 0 none 0\n`;
    const seen = volumes.map((one) => ({
      ...one,
      seen: one.name < "e" ? readState(output, one.name) : { state: "no-answer" },
    }));

    expect(volumeTable(seen.slice(0, 5), 19_060_000)).toEqual([
      "volume  agent    used             last backup",
      "a       agent-1  90% of 10.0 GiB  5 h ago",
      "b       agent-1  89% of 0.0 GiB   never",
      "c       agent-1  no-data          1 min ago",
      "d       agent-1  no-disk          never",
      "e       agent-1  no-answer        -",
    ]);
    expect(volumeRemarks(seen)).toEqual([
      "the disk of a is 90% full; deploy a larger 'sizeGiB'",
      expect.stringMatching(/^c has lost its data.* restore c\n/),
      expect.stringMatching(/^the disk of d is not mounted/),
      "agent-1 has volumes and does not answer; if it is lost, run: npx cdktf-mesos replace agent-1",
      expect.stringMatching(/^the last backup of a failed/),
    ]);
  });
});

it("replace finds a machine by the end of its name", () => {
  const machine = (cluster: string, node: string) => ({
    tags: { "cdktf-mesos:cluster": cluster, Name: `${cluster}-${node}` },
  });
  const aws_instance = {
    a: machine("x", "agent-1"),
    b: machine("x", "agent-big-1"),
    c: machine("y", "agent-1"),
    d: {},
  };
  const find = (node: string) => machineNamed({ resource: { aws_instance } }, node).address;

  expect(["agent-big-1", "y-agent-1"].map(find)).toEqual(["aws_instance.b", "aws_instance.c"]);
  expect(() => find("agent-1")).toThrow("MACHINE must be one of x-agent-1, x-agent-big-1, y-agent-1");
  expect(() => find("big-1")).toThrow('got "big-1"');
});

it("move-data copies only a single task that has no volumes", () => {
  const replica = (more: object) =>
    ({ service: "db", task: "db-1-1", mesos: [{ agent: "10.0.0.5" }], ...more }) as unknown as ReplicaStatus;

  expect(runningTask([replica({})], "db")).toMatchObject({ task: "db-1-1", agent: "10.0.0.5" });
  expect(runningTask([replica({ mesos: [] })], "db")).toBeUndefined();
  expect(runningTask([replica({}), replica({ volumes: [{ path: "/data" }] })], "db")).toBeUndefined();
  expect(() => runningTask([replica({}), replica({})], "db")).toThrow("must have one task");
});

it("move-data replaces no volume that has other data", () => {
  const task = (volume: string, subPath?: string) => ({
    name: "web",
    stack: "s",
    volumes: [{ name: volume, path: "/a", subPath }],
  });
  const words = "the data of web would replace all of the volume site";

  expect(() => refuseShared([task("site")], [task("other"), task("other"), {}])).not.toThrow();
  expect(() => refuseShared([task("site")], [task("site")])).toThrow(words);
  expect(() => refuseShared([task("site"), task("site")], [])).toThrow(words);
  expect(() => refuseShared([task("site", "uploads")], [])).toThrow(words);
});

it("move-data makes room only for tasks with volumes, and only with services of the shop that keep no data", () => {
  const replica = (more: object) => ({ mesos: [{}], ...more }) as unknown as ReplicaStatus;
  const images = ["mirror/weaveworksdemos/user:0.4.7", "weaveworksdemos/user-db:0.3.0", "redis:6"];

  expect(
    [replica({ lacks_room: true, volumes: [] }), replica({ lacks_room: true }), replica({ volumes: [] })].map(
      lacksCapacity,
    ),
  ).toEqual([true, false, false]);
  expect(images.map((image) => mayRestart(replica({ image })))).toEqual([true, false, false]);
});

describe("binary output", () => {
  const read = (...chunks: string[]) =>
    buffer(ownBytes(Readable.from(chunks.map((chunk) => Buffer.from(chunk, "latin1"))), Promise.resolve()));

  it("loses the greeting of the login shell, and nothing else", async () => {
    const own = "\xff\0cdktf-mesos: begin\n";
    expect((await read("hello\ncdktf-me", "sos: begin\n\xff", own.slice(1))).toString("latin1")).toBe(own);
    await expect(read("this account is not available\n")).rejects.toThrow("the command did not run");
  });

  it("is kept if the program ends before it is read", async () => {
    const child = spawn("echo", ["early"]);
    const stream = streamOf("echo", child);
    await once(child, "exit");
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(String(await buffer(outputOf(stream)))).toBe("early\n");
  });
});

/** Runs code in a process of its own, whose environment its programs get. It prints the value of the code, or its error. */
function evaluate(code: string, env: Record<string, string> = {}): string {
  const run = `(async () => { ${code} })().then(console.log, (error) => console.log(error.message))`;
  return spawnSync(process.execPath, ["--require", "tsx/cjs", "-e", run], {
    cwd: TOOL,
    encoding: "utf8",
    env: { HOME: box.directory, PATH: `${box.path("bin")}:${process.env.PATH}`, ...env },
  }).stdout;
}

it("a snapshot has the tags of its volume, and is awaited", () => {
  const state = `[[ $2 == create-snapshot ]] && echo '{"SnapshotId":"snap-1","State":"pending"}' || echo "{\\"Snapshots\\":[{\\"State\\":\\"$END\\"}]}"`;
  box.command("aws", state);
  const code = `return require("./volumes/snapshots").makeSnapshot({ cluster: "shop", name: "a" }, ${JSON.stringify(DISK.disk)}, 1)`;

  expect(evaluate(code, { END: "completed" })).toBe("snap-1\n");
  expect(evaluate(code, { END: "error" })).toMatch(/^the snapshot snap-1 has the state error/);
  expect(JSON.parse(box.calls("aws")[0]?.[5] ?? "")[0].Tags).toEqual([
    { Key: "cdktf-mesos:cluster", Value: "shop" },
    { Key: "cdktf-mesos:volume", Value: "a" },
    { Key: "Name", Value: "shop-volume-a" },
  ]);
});

it.each([
  [3, /^snap-1\n$/],
  [12, /^AWS goes on with the snapshot snap-1, but its state is unknown: .*throttled/],
])("a snapshot is awaited through %i failed requests", (failures, result) => {
  box.command(
    "aws",
    `if [[ $2 == create-snapshot ]]; then echo '{"SnapshotId":"snap-1","State":"pending"}'; exit; fi
    (($(wc -l <'${box.path("aws.calls")}') > ${failures + 1})) || { echo throttled >&2; exit 1; }
    echo '{"Snapshots":[{"State":"completed"}]}'`,
  );

  expect(
    evaluate(
      `return require("./volumes/snapshots").makeSnapshot({ cluster: "shop", name: "a" }, ${JSON.stringify(DISK.disk)}, 1)`,
    ),
  ).toMatch(result);
});

it("restic stores nothing of an archive that breaks off", () => {
  box.command(
    "restic",
    `[[ $1 == backup ]] || exec echo null; { trap 'exit 1' INT; while read -r _; do :; done; touch '${box.path("stored")}'; }`,
  );
  const code = `const { outputOf, streamOf } = require("./ssh/stream");
    const ssh = streamOf("ssh", require("child_process").spawn("sh", ["-c", "echo part; sleep 0.3; echo broken >&2; exit 255"]));
    return new (require("./volumes/restic").Restic)("repository").store({ cluster: "shop", name: "a" }, outputOf(ssh), { id: "1", origin: "empty" })`;

  expect(evaluate(code, { RESTIC_PASSWORD: "x" })).toBe("ssh: broken\n");
  expect(fs.existsSync(box.path("stored"))).toBe(false);
  expect(evaluate(code)).toMatch(/^restic needs the password/);
});

it("an interrupted archive has the exit code of the signal", () => {
  const code = `const { outputOf, streamOf } = require("./ssh/stream");
    const ssh = streamOf("ssh", require("child_process").spawn("sh", ["-c", "echo part; exec sleep 60"]));
    try { for await (const _ of outputOf(ssh)) process.kill(process.pid, "SIGTERM"); } catch (error) { return error.exitCode; }`;

  expect(evaluate(code)).toBe("143\n");
});

describe("the script volume-data", () => {
  const id = `db-1-${process.pid}`;
  const executor = { id, tasks: [{ resources: { "volume-a": 1 } }] };
  const run = (...args: string[]) => box.run(box.path("volume-data"), args);
  const OLD = "data.before-20270101000000";
  /** Gives an operation the turn, as a session does that has since lost its lock. */
  const giveTurn = (volume: string, operation = "mine") =>
    box.write(`run/cdktf-mesos-volumes/${volume.replaceAll("/", "-")}`, operation);
  let folder: string;

  beforeEach(() => {
    folder = box.path("volumes/a");
    box.write("volumes/a/data/rows", "old");
    box.write("volume-data", fs.readFileSync(join(TOOL, "bin/volume-data"), "utf8"));
    for (const path of ["/opt/cdktf-mesos", "/run/"]) box.relocate("volume-data", path);
    giveTurn(folder);
    box.write("opt/cdktf-mesos/bin/volumes", '#!/bin/sh\necho "a ${STATE:-ok} 0 0 none 0"', 0o755);
    box.write("opt/cdktf-mesos/lib/node.sh", "node_settings() { NODE_ADDRESS=agent; }");
    box.write("opt/cdktf-mesos/lib/services.sh", `mesos_get() { cat '${box.path("state")}'; }`);
    box.write("state", JSON.stringify({ frameworks: [{ id: "F", executors: [executor] }] }));
  });

  it("stops all processes of its tasks during a copy, and lets them continue, also if tar fails", async () => {
    const sharer = { id: `web-${id}`, tasks: [{ resources: { "shared-volume-a": 0.001 } }] };
    box.write("state", JSON.stringify({ frameworks: [{ id: "F", executors: [executor, sharer] }] }));
    const other = box.start(box.write("other", "exec sleep 60"), [], { MESOS_EXECUTOR_ID: sharer.id }).pid;
    const task = box.write("task", `env -i sleep 60 & echo $! >'${box.path("child")}'; wait`);
    const { pid } = box.start(task, [], { MESOS_EXECUTOR_ID: id });
    await eventually(() => fs.existsSync(box.path("child")) && box.read("child") !== "");
    const states = `grep -h ^State /proc/${pid}/status /proc/${other}/status /proc/${box.read("child").trim()}/status | cut -f 2 | cut -c 1`;

    box.command("tar", states);
    expect(await run("copy", folder, "volume-a")).toEqual({
      code: 0,
      stdout: `T\nT\nT\n${SEAL}`,
      stderr: "",
    });
    box.command("tar", "exit 2");
    expect(await run("copy", folder, "volume-a")).toMatchObject({ code: 2, stdout: "" });

    expect(String(spawnSync("sh", ["-c", states]).stdout)).toMatch(/^([RS]\n){3}$/);
    expect(fs.readdirSync(box.path("volumes"))).toEqual(["a"]);
  });

  /** Starts the task, and returns the id of its process. */
  async function startTask(): Promise<number> {
    const { pid } = box.start(box.write("task", `: >'${box.path("runs")}'; exec sleep 60`), [], {
      MESOS_EXECUTOR_ID: id,
    });
    await eventually(() => fs.existsSync(box.path("runs")));
    return pid;
  }

  it.each([
    [
      "a health check enters its container",
      () => `MESOS_EXECUTOR_ID=${id} sleep 60 &>/dev/null 3>&- 4>&- 5>&- 6>&- & sleep 0.1`,
    ],
    ["the agent stops listing a task that has ended", () => `echo '{}' >'${box.path("state")}'`],
    ["something reads the data", () => `cat '${folder}/data/rows' >/dev/null`],
  ])("prints a copy although %s meanwhile", async (_, body) => {
    await startTask();
    box.command("tar", `${body()}\necho archive`);

    expect(await run("copy", folder, "volume-a")).toEqual({
      code: 0,
      stdout: `archive\n${SEAL}`,
      stderr: "",
    });
  });

  it.each([
    ["overwrites a file", "printf new >rows"],
    ["overwrites a file and restores its time", "cp -p rows ..; printf new >rows; touch -r ../rows rows"],
    ["deletes a file", "rm rows"],
    ["makes tar fail", "echo more >>rows; exit 1"],
  ])("prints no copy if a short job %s meanwhile", async (_, body) => {
    await startTask();
    box.command("tar", `cd '${folder}/data'; echo archive; ${body}`);

    expect(await run("copy", folder, "volume-a")).toEqual({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/^a job, a restarted task or a command has written to a during the copy/),
    });
  });

  it("resumes a task at the end of the lock, if its copy was killed", async () => {
    const pid = await startTask();
    const isPaused = () => /^State:\tT/m.test(fs.readFileSync(`/proc/${pid}/status`, "utf8"));
    box.command("tar", "kill -9 $PPID");
    await run("copy", folder, "volume-a");
    expect(isPaused()).toBe(true);

    await run("lock-session", folder, "backup-1");

    expect(isPaused()).toBe(false);
  });

  it("gives the lock to a restore although the volume's disk fails", async () => {
    box.command("rm", `[[ $* != *'${folder}'* ]] || { echo 'Input/output error' >&2; exit 1; }`);

    expect(await run("lock-session", folder, "restore-1")).toEqual({
      code: 0,
      stdout: '{"isHeld":true}\n',
      stderr: "",
    });
  });

  it("prints no copy if its task is resumed meanwhile", async () => {
    box.command("tar", `kill -CONT ${await startTask()}; echo archive`);

    expect(await run("copy", folder, "volume-a")).toEqual({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/^another program has resumed a task of a during the copy/),
    });
  });

  it("stops a task that starts while it lists the files", async () => {
    const pid = await startTask();
    fs.renameSync(box.path("state"), box.path("later"));
    box.write("state", "{}");
    box.command("find", `cp '${box.path("later")}' '${box.path("state")}'`);
    box.command("tar", `grep ^State /proc/${pid}/status | cut -f 2 | cut -c 1`);

    expect(await run("copy", folder, "volume-a")).toEqual({ code: 0, stdout: `T\n${SEAL}`, stderr: "" });
  });

  it("copies one volume at a time, as the end of a copy resumes a task that may have both", async () => {
    await startTask();
    box.write("volumes/b/data/rows", "old");
    box.write("opt/cdktf-mesos/bin/volumes", '#!/bin/sh\necho "a ok"; echo "b ok"', 0o755);
    const steps = box.path("steps");
    box.command("tar", `echo begin >>'${steps}'; sleep 0.5; echo end >>'${steps}'`);

    const both = await Promise.all(
      [folder, box.path("volumes/b")].map((one) => run("copy", one, "volume-a")),
    );

    expect(both).toMatchObject([{ code: 0 }, { code: 0 }]);
    expect(box.read("steps")).toBe("begin\nend\nbegin\nend\n");
  });

  it.each([
    ["4096 * 1", EXIT_CODES.diskFull],
    ["257 << 20", EXIT_CODES.noSpace],
  ])("prints no copy if there is no room, with %s bytes free", async (free, code) => {
    box.command("stat", `echo '${free}'`);
    box.command("du", "echo $((1 << 30))");
    expect(await run("copy", folder, "volume-a")).toEqual({
      code,
      stdout: "",
      stderr: expect.stringContaining("which has less free"),
    });
  });

  it("does not mistake a silent agent for one whose task has ended", async () => {
    fs.rmSync(box.path("state"));
    expect(await run("await-end", "volume-a")).toMatchObject({ code: 1 });
  });

  it("neither packs lost data, nor unpacks without the disk", async () => {
    const script = box.path("volume-data");
    expect(await box.run(script, ["pack", folder], { STATE: "no-data" })).toMatchObject({
      code: 1,
      stdout: "",
    });
    expect(await box.run(script, ["unpack", folder, "mine"], { STATE: "no-disk" })).toMatchObject({
      code: 1,
    });
    expect(await run("switch", folder, "mine", "incoming", OLD, "")).toMatchObject({ code: 1 });
    expect(fs.readdirSync(folder)).toEqual(["data"]);
  });

  it("keeps modes, and the data that a restore replaces", async () => {
    fs.chmodSync(join(folder, "data"), 0o750);
    const both = spawn("bash", [
      "-c",
      'bash "$0" pack "$1" | bash "$0" unpack "$1" mine',
      box.path("volume-data"),
      folder,
    ]);
    await once(both, "close");
    box.write("volumes/a/data/rows", "new");

    const { stdout } = await run("switch", folder, "mine", "incoming", OLD, "");

    expect([box.read("volumes/a/data/rows"), fs.readFileSync(`${stdout.trim()}/rows`, "utf8")]).toEqual([
      "old",
      "new",
    ]);
    expect(fs.statSync(join(folder, "data")).mode & 0o777).toBe(0o750);
  });

  it("has all of the old or all of the new data, each with its identity, wherever a switch is killed", async () => {
    const identities = { old: `${"a".repeat(16)} empty\n`, new: `${"b".repeat(16)} empty\n` };
    const countDown = `left=$(<~/left); echo $((left - 1)) >~/left; ((left != 0)) || { kill -9 $PPID; exit 1; }`;
    for (const name of ["ln", "mv", "rm", "rmdir", "sync"])
      box.write(
        `bin/${name}`,
        `#!/bin/bash\n${countDown}; [[ ${name} == sync ]] || PATH=/usr/bin:/bin exec ${name} "$@"`,
        0o755,
      );
    const seen = new Set<string>();
    for (let calls = 0, code: number | null = null; code !== 0; calls++) {
      fs.rmSync(folder, { recursive: true });
      box.write("volumes/a/data/rows", "old");
      box.write("volumes/a/.cdktf-mesos-identity", identities.old);
      box.write("volumes/a/incoming/rows", "new");
      box.write("volumes/a/incoming/.cdktf-mesos-identity", identities.new);
      box.write("left", `${calls}`);
      giveTurn(folder);

      ({ code } = await run("switch", folder, "mine", "incoming", OLD, ""));
      box.write("left", "-1");
      await run("end-operation", folder, "mine");

      const rows = box.read("volumes/a/data/rows") as "old" | "new";
      expect(fs.readdirSync(join(folder, "data"))).toEqual(["rows"]);
      expect(box.read("volumes/a/.cdktf-mesos-identity")).toBe(identities[rows]);
      if (rows === "new") expect(box.read(`volumes/a/${OLD}/.cdktf-mesos-identity`)).toBe(identities.old);
      seen.add(`${rows} ${code}`);
    }
    expect([...seen]).toEqual(["old null", "new null", "new 0"]);
  });

  it("refuses the switch of an operation that has lost its lock to another", async () => {
    box.write("volumes/a/incoming/rows", "of the other");
    giveTurn(folder, "other");

    expect((await run("switch", folder, "mine", "incoming", OLD, "")).stderr).toContain("has lost its lock");
    expect(box.read("volumes/a/data/rows")).toBe("old");
  });

  it("carries the identity to a new machine with the data", async () => {
    const moved = box.path("new/a");
    const carry = box.write(
      "carry",
      'bash "$1" pack "$2" | bash "$1" unpack "$3" mine; bash "$1" switch "$3" mine incoming old ""',
    );
    giveTurn(moved);
    await box.run(carry, [box.path("volume-data"), folder, moved]);

    const { stdout } = await run("identity", folder);

    expect(stdout).toMatch(/^\w{16} empty\n$/);
    expect(await run("identity", moved)).toMatchObject({ stdout });
    expect(fs.readdirSync(join(moved, "data"))).toEqual(["rows"]);
  });

  it("switches one folder, keeps its old data and the other folders, and follows no link", async () => {
    const switchTo = (text: string, subPath: string) => {
      box.write("volumes/a/incoming/rows", text);
      return run("switch-part", folder, "mine", subPath);
    };
    fs.symlinkSync(box.path("opt"), join(folder, "data/link"));

    expect(await switchTo("first", "services/db/data")).toEqual({ code: 0, stdout: "", stderr: "" });
    const { stdout } = await switchTo("second", "services/db/data");

    expect(fs.readFileSync(`${stdout.trim()}/data/rows`, "utf8")).toBe("first");
    expect(box.read("volumes/a/data/services/db/data/rows")).toBe("second");
    expect(box.read("volumes/a/data/rows")).toBe("old");
    expect((await switchTo("third", "link/db/data")).stderr).toContain("is behind a symbolic link");
    expect(fs.readdirSync(box.path("opt"))).toEqual(["cdktf-mesos"]);
  });

  it("refuses a link in the path of a container", async () => {
    fs.symlinkSync(folder, box.path("link"));
    const { code, stderr } = await run("pack-container", "self", box.path("link/data"));
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: expect.stringContaining("/link is a symbolic link"),
    });
  });
});
