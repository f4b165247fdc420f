import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { SEAL } from "../../lib/contracts/backup-format";
import { createQuickRepository, PASSWORD } from "../support/quick-repository";
import { eventually, Sandbox, shipped } from "./sandbox";

const BIN = "opt/cdktf-mesos/backups/bin";

let box: Sandbox;
let env: Record<string, string>;

const start = () =>
  box.start(box.path(BIN, "back-up-volume"), [box.path("home/db"), "volume-db@a", "nightly", "1", "0"], env);
const backUp = () => start().ended;
const restic = (...args: string[]) =>
  String(execFileSync("restic", ["--no-cache", ...args], { env: { ...process.env, ...env }, input: "x" }));
const notes = () => box.calls("volumes").flatMap(([command, , end]) => (command === "status" ? [] : end));

beforeEach(async () => {
  box = new Sandbox();
  env = {
    RESTIC_REPOSITORY: box.path("repository"),
    RESTIC_PASSWORD: PASSWORD,
    MESOS_SANDBOX: box.directory,
    RESTIC_CACHE_DIR: box.path("cache"),
  };
  cpSync(shipped("mesos/workloads/volumes/backups/bin"), box.path(BIN), { recursive: true });
  for (const script of ["back-up-volume", "volume-data"])
    box.relocate(`${BIN}/${script}`, "/opt/cdktf-mesos");
  for (const script of ["back-up-volume", "volume-data"]) box.relocate(`${BIN}/${script}`, "/run/");
  box.command("volumes", 'if [[ $1 == status ]]; then echo "db ok"; fi');
  cpSync(box.path("bin/volumes"), box.path("opt/cdktf-mesos/bin/volumes"));
  box.write("opt/cdktf-mesos/lib/node.sh", "node_settings() { NODE_ADDRESS=agent; }");
  box.write("opt/cdktf-mesos/lib/services.sh", "mesos_get() { echo '{}'; }");
  box.write("home/db/data/rows", "first");
  const socket = box.path("run/mesos-backups/socket");
  mkdirSync(box.path("run/mesos-backups"), { recursive: true });
  const service = 'exec systemd-socket-activate --accept --inetd "$@"';
  box.start(box.write("service", service), [`--listen=${socket}`, box.path(BIN, "serve-copy")]);
  await eventually(() => existsSync(socket));
});
afterEach(() => box.remove());

describe("a scheduled backup", () => {
  it("creates the repository, stores a backup that sock-shop can restore, and deletes only older backups of its job", async () => {
    expect(await backUp()).toMatchObject({ code: 0, stderr: "" });
    restic("backup", "--stdin", "--stdin-filename", "db.tar", "--host", "home");
    box.write("home/db/data/rows", "second");

    expect(await backUp()).toMatchObject({ code: 0, stderr: "" });

    expect(JSON.parse(restic("snapshots", "--json", "--host", "home", "--path", "/db.tar"))).toEqual([
      expect.not.objectContaining({ tags: expect.anything() }),
      expect.objectContaining({
        tags: ["scheduled:nightly", expect.stringMatching(/^volume:\w{16}$/), "origin:empty"],
      }),
    ]);
    expect(restic("dump", "latest", "/db.tar")).toContain("second");
    expect(notes()).toEqual(["ok", "ok"]);
    expect(readdirSync(box.path("home"))).toEqual(["db"]);
  }, 120_000);

  it("keeps the backups of an earlier release, and those from before the data was wiped", async () => {
    const fill = box.write("fill", `cd ~; ln -sfn home/db volume-1; exec bash "$1" mesos /data '' own`);
    const startTask = () => box.run(fill, [shipped("mesos/launcher/bin/fill-volumes")]);
    createQuickRepository(box.path("repository"));
    restic("backup", "--stdin", "--stdin-filename", "db.tar", "--host", "home", "--tag", "scheduled:nightly");
    await startTask();
    await backUp();
    rmSync(box.path("home/db/data/rows"));

    for (const text of ["afresh", "later"]) {
      expect(await startTask()).toMatchObject({ code: 0, stderr: "" });
      box.write("home/db/data/rows", text);
      expect(await backUp()).toMatchObject({ code: 0 });
    }

    const kept = JSON.parse(restic("snapshots", "--json")) as { id: string }[];
    expect(kept.map(({ id }) => restic("dump", id, "/db.tar"))).toEqual([
      "x",
      expect.stringContaining("first"),
      expect.stringContaining("later"),
    ]);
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
      cpSync(shipped("mesos/launcher/bin/fill-volumes"), box.path("fill-volumes"));
      box.relocate("fill-volumes", "/opt/cdktf-mesos");
      cpSync(shipped("machine/rootfs/agent/opt/cdktf-mesos/lib"), box.path("opt/cdktf-mesos/lib"), {
        recursive: true,
      });
      const mounts = "mkdir -p image volume-1; mount --bind home/db volume-1";
      const fill = box.write(
        "fill",
        `cd ~; unshare -rm sh -ec '${mounts}; bash fill-volumes wrapper /data "$0" own' "$1"`,
      );
      box.command("restic", "");

      await backUp();
      rmSync(box.path("home/db/data", lost), { recursive: true });
      await backUp();
      for (let round = 0; round < 2; round++) {
        expect(await box.run(fill, [subPath])).toMatchObject({ code: 0, stderr: "" });
        expect(await backUp()).toMatchObject({ code: 0, stderr: "" });
      }

      expect(new Set(String(box.calls("restic")).match(/volume:\w+/g)).size).toBe(count);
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
    ["no heartbeat after a failure", "[[ $1 != backup ]]", 200, 1, /has not stored it/],
  ])("sends %s", async (_, body, status, code, errors) => {
    const requests: string[] = [];
    const server = createServer(({ method, url }, response) => {
      requests.push(`${method} ${url}`);
      response.writeHead(status).end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    env.BACKUP_HEARTBEAT_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token?a=[1]&b\n`;
    box.command("restic", body);

    const run = await backUp().finally(() => server.close());

    expect(run).toMatchObject({ code, stderr: expect.stringMatching(errors) });
    expect(requests).toEqual(code === 0 ? ["POST /token?a=[1]&b"] : []);
  });

  it("gives up a repository that does not answer", async () => {
    const script = `${BIN}/back-up-volume`;
    box.write(script, box.read(script).replace(/ANSWER_SEC=\d+/, "ANSWER_SEC=1"));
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
    ["the service is down", () => rmSync(box.path("run/mesos-backups/socket")), "has made no copy: curl"],
  ])("stores nothing if %s", async (_, cause, words) => {
    box.command("restic", "");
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
        backup*) echo "{\\"hostname\\": \\"$HOSTNAME\\", \\"pid\\": $$, \\"time\\": \\"$(date -Ins)\\"}" >~/lock; : >~/locked; exec sleep 60 ;;
        *'list locks') echo 1 ;;
        *'cat lock 1') cat ~/lock ;;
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
    box.command("sleep", "");
    box.command("tar", "echo archive");
    box.command(
      "restic",
      `case $* in
        backup*) cat >>~/read; [[ -e ~/tried ]] || { : >~/tried; echo 'repository is already locked' >&2; exit 1; } ;;
        *'list locks') echo 1 ;;
        *'cat lock 1') echo "{\\"hostname\\": \\"${host}\\", \\"time\\": \\"$(date -Ins -d '${time}')\\"}" ;;
      esac`,
    );

    expect(await backUp()).toMatchObject({ code: 0, stdout: expect.stringContaining("waiting for another") });

    expect([box.read("read"), box.calls("tar").length]).toEqual([`archive\n${SEAL}`.repeat(2), 1]);
    expect(box.calls("restic").flat().includes("unlock")).toBe(unlocks);
  });
});
