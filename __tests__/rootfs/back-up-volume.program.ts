import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";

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
    RESTIC_PASSWORD: "x",
    MESOS_SANDBOX: box.directory,
    RESTIC_CACHE_DIR: box.path("cache"),
  };
  cpSync(shipped("mesos/workloads/volumes/backups/bin"), box.path(BIN), { recursive: true });
  for (const script of ["back-up-volume", "volume-data"])
    box.relocate(`${BIN}/${script}`, "/opt/cdktf-mesos");
  box.relocate(`${BIN}/back-up-volume`, "/run/");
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
      expect.objectContaining({ tags: ["scheduled:nightly"] }),
    ]);
    expect(restic("dump", "latest", "/db.tar")).toContain("second");
    expect(notes()).toEqual(["ok", "ok"]);
    expect(readdirSync(box.path("home"))).toEqual(["db"]);
  }, 120_000);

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

    expect([box.read("read"), box.calls("tar").length]).toEqual(["archive\narchive\n", 1]);
    expect(box.calls("restic").flat().includes("unlock")).toBe(unlocks);
  });
});
