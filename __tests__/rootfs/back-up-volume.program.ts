import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { fillCommand } from "./test-container";
import { bundlesFolder, programText } from "../../lib/machine/programs";
import { createQuickRepository, PASSWORD } from "../support/quick-repository";
import { eventually, Sandbox, shipped } from "./sandbox";

const BIN = "opt/cdktf-mesos/backups/bin";
const PROGRAM = "opt/cdktf-mesos/backups/backup.js";
const RESTIC = String(execFileSync("which", ["restic"])).trim();

let box: Sandbox;
let env: Record<string, string>;

const start = () =>
  box.start(box.path(BIN, "back-up-volume"), [box.path("home/db"), "volume-db@a", "nightly", "1", "0"], env);
const backUp = () => start().ended;
const restic = (...args: string[]) =>
  String(execFileSync("restic", ["--no-cache", ...args], { env: { ...process.env, ...env }, input: "x" }));
const notes = () => box.calls("volumes").flatMap(([command, , end]) => (command === "status" ? [] : end));
const snapshots = () => JSON.parse(restic("snapshots", "--json")) as { id: string; tags?: string[] }[];
const contents = () => snapshots().map(({ id }) => restic("dump", id, "/db.tar"));

/** Runs some shell code before each call of the real restic. */
const beforeRestic = (code: string) => box.command("restic", `${code}\nexec ${RESTIC} "$@"`);

/** The agent then sees no free blocks. */
const fillDisk = () =>
  box.command("stat", 'if [[ $1 == --file-system ]]; then echo 0; else exec /usr/bin/stat "$@"; fi');

beforeEach(async () => {
  box = new Sandbox();
  env = {
    RESTIC_REPOSITORY: box.path("repository"),
    RESTIC_PASSWORD: PASSWORD,
    RESTIC_CACHE_DIR: box.path("cache"),
  };
  cpSync(shipped("machines/scripts/backups/bin"), box.path(BIN), { recursive: true });
  cpSync(`${bundlesFolder()}/backup/backup.js`, box.path(PROGRAM));
  for (const file of [PROGRAM, `${BIN}/volume-data`])
    for (const path of ["/opt/cdktf-mesos", "/run/"]) box.relocate(file, path);
  box.relocate(`${BIN}/back-up-volume`, "/opt/cdktf-mesos");
  box.provideNode();
  createQuickRepository(box.path("repository"));
  box.command("volumes", 'if [[ $1 == status ]]; then echo "db ok"; fi');
  cpSync(box.path("bin/volumes"), box.path("opt/cdktf-mesos/bin/volumes"));
  box.write("opt/cdktf-mesos/lib/node.sh", "node_settings() { NODE_ADDRESS=agent; }");
  box.write("opt/cdktf-mesos/lib/services.sh", "mesos_get() { echo '{}'; }");
  box.write("home/db/data/rows", "first");
  const socket = box.path("run/mesos-backups/socket");
  mkdirSync(box.path("run/mesos-backups"), { recursive: true });
  const log = box.write("service.log", "");
  const service = `exec systemd-socket-activate --accept --inetd "$@" 2>${log}`;
  box.start(box.write("service", service), [`--listen=${socket}`, box.path(BIN, "serve-copy")]);
  // The socket exists before it listens, and systemd then touches it, which would undo a test's removal.
  await eventually(() => box.read("service.log").includes("Listening on"));
});
afterEach(() => box.remove());

describe("a scheduled backup", () => {
  it("creates the repository, stores a backup that sock-shop can restore, and deletes only older backups of its job", async () => {
    rmSync(box.path("repository"), { recursive: true });
    expect(await backUp()).toMatchObject({ code: 0, stderr: "" });
    restic("backup", "--stdin", "--stdin-filename", "db.tar", "--host", "home");
    box.write("home/db/data/rows", "second");
    env = { ...env, CDKTF_MESOS_IMAGE_TAGS: "image:db=1,image:web=2" };

    expect(await backUp()).toMatchObject({ code: 0, stderr: "" });

    expect(JSON.parse(restic("snapshots", "--json", "--host", "home", "--path", "/db.tar"))).toEqual([
      expect.not.objectContaining({ tags: expect.anything() }),
      expect.objectContaining({
        tags: [
          "scheduled:nightly",
          expect.stringMatching(/^volume:\w{16}$/),
          "origin:empty",
          "sealed",
          expect.stringMatching(/^order:/),
          "image:db=1",
          "image:web=2",
        ],
      }),
    ]);
    expect(restic("dump", "latest", "/db.tar")).toContain("second");
    expect(notes()).toEqual(["ok", "ok"]);
    expect(readdirSync(box.path("home"))).toEqual(["db"]);
  }, 120_000);

  /** Runs the task that fills the volume before each start. */
  function fill(subPath: string) {
    box.write("start.js", programText("start"));
    const command = fillCommand(false, { path: "/data", subPath, fill: "own" });
    return box.run(box.write("fill", `cd ~; ln -sfn home/db volume-1; ${command}`), []);
  }

  it("keeps the backups of an earlier release, and those from before the data was wiped", async () => {
    const startTask = () => fill("");
    restic("backup", "--stdin", "--stdin-filename", "db.tar", "--host", "home", "--tag", "scheduled:nightly");
    await startTask();
    await backUp();
    rmSync(box.path("home/db/data/rows"));

    for (const text of ["afresh", "later"]) {
      expect(await startTask()).toMatchObject({ code: 0, stderr: "" });
      box.write("home/db/data/rows", text);
      expect(await backUp()).toMatchObject({ code: 0 });
    }

    expect(contents()).toEqual(["x", expect.stringContaining("first"), expect.stringContaining("later")]);
  }, 120_000);

  it.each([
    ["a database's folder", "my db", "my db", 2],
    ["the database in an image's VOLUME", "image/var/lib", "image", 2],
    ["a queue", "my", "my", 1],
    ["an old copy of a database", "my db/14", "my db", 1],
  ])(
    "after the loss of %s (%s) and a start with %s, has %d identities",
    async (_, lost, subPath, count) => {
      const files = [
        "my db/14/PG_VERSION",
        "my db/15/PG_VERSION",
        "image/var/lib/a.db",
        "image/.filled/a",
        "my/mail",
      ];
      for (const file of [...files, "../filled"]) box.write(`home/db/data/${file}`, "");

      await backUp();
      rmSync(box.path("home/db/data", lost), { recursive: true });
      await backUp();
      for (let round = 0; round < 2; round++) {
        expect(await fill(subPath)).toMatchObject({ code: 0, stderr: "" });
        expect(await backUp()).toMatchObject({ code: 0, stderr: "" });
      }

      expect(snapshots()).toHaveLength(count);
    },
    120_000,
  );

  it.each([
    ["a heartbeat after a success", "", 200, 0, /^$/],
    [
      "a heartbeat, and warns without its URL if that is refused",
      "",
      404,
      0,
      /^(?!.*token)warning: .* 404;.*\n$/,
    ],
    ["no heartbeat after a failure", "[[ $1 != backup ]] || exit 1", 200, 1, /restic has exited with 1/],
  ])("sends %s", async (_, body, status, code, errors) => {
    const requests: string[] = [];
    const server = createServer(({ method, url }, response) => {
      requests.push(`${method} ${url}`);
      response.writeHead(status).end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    env.BACKUP_HEARTBEAT_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token?a=[1]&b\n`;
    beforeRestic(body);

    const run = await backUp().finally(() => server.close());

    expect(run).toMatchObject({ code, stderr: expect.stringMatching(errors) });
    expect(requests).toEqual(code === 0 ? ["POST /token?a=[1]&b"] : []);
  });

  it("keeps its newest whole backup, in spite of one that is dated ahead and one that is cut off", async () => {
    await backUp();
    const tags = snapshots()[0]?.tags?.filter((tag) => !tag.startsWith("order:")) ?? [];
    const store = ["backup", "--stdin", "--stdin-filename", "db.tar", "--host", "home", "--tag", tags.join()];
    restic(...store, "--time", "2099-01-01 00:00:00");
    box.write("home/db/data/rows", "second");

    expect(await backUp()).toMatchObject({ code: 0, stderr: "" });

    expect(contents()).toEqual([expect.stringContaining("second")]);
  });

  it("gives up a repository that does not answer", async () => {
    box.write(PROGRAM, box.read(PROGRAM).replace(/RESPONSE_SEC=\s*\d+/, "RESPONSE_SEC=1"));
    box.command("restic", "exec sleep 900");

    expect(await backUp()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("cannot open the repository within 1 s"),
    });
    expect(notes()).toEqual(["failed"]);
  });

  it.each([
    [
      "its copy breaks off",
      () => box.command("tar", "echo half; echo 'tar: broken' >&2; exit 2"),
      "tar: broken",
    ],
    ["the volume is empty", () => rmSync(box.path("home/db/data/rows")), "the volume db is empty"],
    ["the service is down", () => rmSync(box.path("run/mesos-backups/socket")), "status mesos-backups"],
  ])("stores nothing if %s", async (_, cause, words) => {
    beforeRestic("");
    cause();

    expect(await backUp()).toMatchObject({ code: 1, stderr: expect.stringContaining(words) });

    expect(box.calls("restic").flat()).not.toContain("backup");
    expect(notes()).toEqual(["failed"]);
    expect(readdirSync(box.path("home"))).toEqual(["db"]);
  });

  it("removes the lock of its restic when Mesos ends all its processes", async () => {
    box.command(
      "restic",
      `case $* in
        backup*) echo "{\\"hostname\\": \\"$HOSTNAME\\", \\"pid\\": $$, \\"time\\": \\"$(date -Is)\\"}" >~/lock; : >~/locked; exec sleep 60 ;;
        *'list locks') echo 1 ;;
        *'cat lock 1') cat ~/lock ;;
        snapshots*) echo [] ;;
      esac`,
    );
    const { pid, ended } = start();
    await eventually(() => existsSync(box.path("locked")));

    process.kill(-pid, "SIGTERM");

    expect(await ended).toMatchObject({ code: 143 });
    expect([box.calls("restic").at(-1), notes()]).toEqual([["--quiet", "unlock"], ["failed"]]);
  });

  it.each([
    ["another host", "other", "now", true],
    ["this host, which may be in use in another container", "$HOSTNAME", "now", false],
    ["this host that is too old", "$HOSTNAME", "1 hour ago", true],
  ])("waits with one copy for a lock of %s", async (_, host, time, unlocks) => {
    box.command("tar", 'exec /usr/bin/tar "$@"');
    beforeRestic(
      `case $* in
        backup*) [[ -e ~/read ]] || { cat >~/read; echo 'repository is already locked' >&2; exit 1; } ;;
        *'list locks') exec echo 1 ;;
        *'cat lock 1') exec echo "{\\"hostname\\": \\"${host}\\", \\"pid\\": 7, \\"time\\": \\"$(date -Is -d '${time}')\\"}" ;;
      esac`,
    );

    expect(await backUp()).toMatchObject({ code: 0, stdout: expect.stringContaining("waiting for another") });

    expect([contents(), box.calls("tar").length]).toEqual([[box.read("read")], 1]);
    expect(box.calls("restic").flat().includes("unlock")).toBe(unlocks);
  });
});

describe("without room for a copy", () => {
  let task: ReturnType<typeof spawn>;
  const isPaused = () => /^State:\sT/m.test(readFileSync(`/proc/${task.pid}/status`, "utf8"));

  beforeEach(async () => {
    const id = `db-${box.directory}`;
    task = spawn("sleep", ["600"], { env: { ...process.env, MESOS_EXECUTOR_ID: id } });
    const state = {
      frameworks: [{ id: "f", executors: [{ id, tasks: [{ resources: { "volume-db@a": 1 } }] }] }],
    };
    box.write("opt/cdktf-mesos/lib/services.sh", `mesos_get() { echo '${JSON.stringify(state)}'; }`);
    // more than the pipes hold
    box.write("home/db/data/large", "x".repeat(2 ** 19));
  });
  afterEach(() => void task.kill("SIGKILL"));

  /** Holds restic back before it reads. */
  const HELD = "if [[ $1 == backup ]]; then : >~/held; until [[ -e ~/go ]]; do sleep 0.05; done; fi";

  it("it streams the data while the tasks pause, which they do not if there is room", async () => {
    beforeRestic(HELD);
    for (const isFull of [false, true]) {
      for (const file of ["held", "go"]) rmSync(box.path(file), { force: true });
      if (isFull) fillDisk();
      box.write("home/db/data/rows", `full: ${isFull}`);
      const run = backUp();

      await Promise.race([run, eventually(() => existsSync(box.path("held")) && isPaused() === isFull)]);
      box.write("go", "");

      expect(await run).toMatchObject({ code: 0, stderr: "" });
      expect([contents().map((text) => text.includes(`full: ${isFull}`)), isPaused()]).toEqual([
        [true],
        false,
      ]);
    }
    expect([notes(), readdirSync(box.path("home"))]).toEqual([["ok", "ok"], ["db"]]);
  }, 120_000);

  it.each([
    [
      "tar is killed",
      () => box.command("tar", '/usr/bin/tar "$@" | head -c 20480; kill -9 $$'),
      "broken off",
    ],
    ["a job writes", () => box.command("tar", '/usr/bin/tar "$@"; echo >~/home/db/data/rows'), "has written"],
    ["restic is killed", () => beforeRestic("[[ $1 != backup ]] || kill -9 $$"), "restic was killed"],
    [
      "its repository would fill the disk",
      () => [beforeRestic(HELD), box.command("df", "echo Avail; echo 100")],
      "would fill the disk",
    ],
  ])(
    "it fails if %s, keeps the last backup, and lets the tasks go on",
    async (_, cause, words) => {
      await backUp();
      const before = snapshots();
      fillDisk();
      cause();

      expect(await backUp()).toMatchObject({ code: 1, stderr: expect.stringContaining(words) });

      expect([snapshots(), notes(), isPaused()]).toEqual([before, ["ok", "failed"], false]);
    },
    120_000,
  );

  it("a try does not pause the tasks again, after one has done so until its time was over", async () => {
    box.write(PROGRAM, box.read(PROGRAM).replace(/REST_MIN\s*\]=\s*\[\s*5/, "REST_MIN]=[0"));
    fillDisk();
    beforeRestic(HELD);
    const { pid, ended } = start();
    await eventually(isPaused);
    process.kill(-pid, "SIGTERM");
    await ended;

    expect(await backUp()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("raise 'timeLimitSec'"),
    });
    expect(isPaused()).toBe(false);
  }, 120_000);

  it("the tasks go on if the job is killed, and the next run succeeds", async () => {
    fillDisk();
    beforeRestic(HELD);
    const { pid } = start();
    await eventually(isPaused);

    process.kill(-pid, "SIGKILL");

    await eventually(() => !isPaused());
    box.write("go", "");
    expect(await backUp()).toMatchObject({ code: 0, stderr: "" });
    expect(snapshots()).toHaveLength(1);
  }, 120_000);
});

describe("the check of a deploy", () => {
  function check(changes: Record<string, string> = {}) {
    const variables = Object.entries({ ...env, ...changes }).map(([name, value]) => ({
      name,
      secret: { value: { data: btoa(value) } },
    }));
    const command = {
      arguments: ["", box.path("home/db"), "", "nightly", "1", "0"],
      environment: { variables },
    };
    const definition = box.write("definition", JSON.stringify({ command }));
    return box.run(box.write("check", `bash ${box.path(BIN)}/back-up-volume check <${definition}`), []);
  }

  it("creates the repository, also for two jobs at once, and makes no backup", async () => {
    rmSync(box.path("repository"), { recursive: true });

    expect(await Promise.all([check(), check()])).toMatchObject([{ code: 0 }, { code: 0 }]);

    expect([snapshots(), notes(), readdirSync(box.path("repository/keys")).length]).toEqual([[], [], 1]);
  }, 120_000);

  it.each([
    ["a wrong password", { RESTIC_PASSWORD: "hunter2" }, 3, "has another 'password'"],
    ["a wrong repository", { RESTIC_REPOSITORY: "nowhere:hunter2" }, 1, "cannot open the repository"],
  ])("fails for %s, and shows no secret", async (_, changes, code, words) => {
    const run = await check(changes);

    expect(run).toMatchObject({ code, stderr: expect.stringContaining(words) });
    expect(run.stderr).not.toContain("hunter2");
  });

  it.each([
    ["is read-only", "Access Denied", 1],
    ["is in use", "repository is already locked", 0],
  ])("if the repository %s (%s), exits with %d", async (_, message, code) => {
    beforeRestic(`[[ $1 == --no-lock ]] || { echo '${message}' >&2; exit 1; }`);

    expect(await check()).toMatchObject({ code });
  });
});
