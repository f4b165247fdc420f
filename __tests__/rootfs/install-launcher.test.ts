import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";

import { Sandbox, shipped } from "./sandbox";
import { testWith } from "./test-with";
import { Turns } from "./turns";

/** Since this version systemd-analyze verifies a unit without those it names. */
const SYSTEMD_OF_ONE = 250;

/** What systemd says of a unit. */
function verify(unit: string) {
  const options = ["verify", "--man=no", "--recursive-errors=no", unit];
  const { status, stdout, stderr } = spawnSync("systemd-analyze", options, { encoding: "utf8" });
  return { status, output: stdout + stderr };
}

describe("install-launcher", () => {
  let sandbox: Sandbox;

  beforeEach(() => (sandbox = new Sandbox()));
  afterEach(() => sandbox.remove());

  it("names everything the host lacks, before it changes anything", async () => {
    const root = sandbox.launcher();
    symlinkSync("/usr/bin/dirname", sandbox.path("bin/dirname"));
    for (const command of ["curl", "flock", "install", "sed", "systemctl"])
      sandbox.command(command, "exit 9");

    const run = sandbox.start(join(root, "bin/install-launcher"), [sandbox.path("opt"), "1"], {
      PATH: sandbox.path("bin"),
    });

    expect(await run.ended).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "install-launcher: this host lacks: jq mesos-execute; a launcher needs sshd, sudo, systemd, bash 4 or newer, " +
        "curl, jq and mesos-execute\n",
    });
    expect([sandbox.calls("install"), sandbox.calls("systemctl")]).toEqual([[], []]);
  });

  describe("on a host that has all it needs", () => {
    let root: string;

    beforeEach(() => {
      root = sandbox.launcher();
      sandbox.write("launcher/etc/master", "10.0.0.4:5050");
      sandbox.write("launcher/etc/amendments", "");
      for (const path of ["/run/", "/etc/systemd/system"]) {
        sandbox.relocate("launcher/bin/install-launcher", path);
        mkdirSync(sandbox.path(path), { recursive: true });
      }
      for (const command of ["mesos-execute", "systemctl"]) sandbox.command(command, "");
    });

    const install = () => sandbox.run(join(root, "bin/install-launcher"), [sandbox.path("opt"), "3"]);

    it("installs the launcher and its unit", async () => {
      expect(await install()).toMatchObject({
        code: 0,
        stderr: `install-launcher: installed in ${sandbox.path("opt")}\n`,
      });
      expect(readdirSync(sandbox.path("opt/bin"))).toEqual(readdirSync(join(root, "bin")));
      expect(readdirSync(sandbox.path("opt/lib"))).toEqual(readdirSync(join(root, "lib")));
      expect(sandbox.read("opt/etc/master")).toBe("10.0.0.4:5050");
      expect(sandbox.read("opt/etc/launchers")).toBe("3\n");
      expect(sandbox.read("etc/systemd/system/mesos-task@.service")).toContain(
        `\nExecStart=${sandbox.path("opt")}/bin/run-task %i\n`,
      );
      expect(sandbox.calls("systemctl").map(([verb]) => verb)).toEqual(["list-units"]);
    });

    it("removes scripts of an earlier release, and nothing else", async () => {
      const kept = ["etc/periods", "tasks/carts-1-20260101000000.json"];
      for (const path of ["bin/old-command", "lib/old.sh", "lib/launcher.sh", ...kept]) {
        sandbox.write(`opt/${path}`, "old");
      }

      expect(await install()).toMatchObject({ code: 0 });

      for (const part of ["bin", "lib"]) {
        expect(readdirSync(sandbox.path("opt", part))).toEqual(readdirSync(join(root, part)));
      }
      expect(sandbox.read("opt/lib/launcher.sh")).toBe(sandbox.read("launcher/lib/launcher.sh"));
      expect(kept.map((path) => sandbox.read(`opt/${path}`))).toEqual(["old", "old"]);
    });

    it("amends the definitions that are there, in place of what an earlier release added", async () => {
      const [task, other] = ["tasks/db-1-20260101000000.json", "tasks/db-x-1-20260101000000.json"];
      const labels = [{ key: "cdktf-mesos:definition", value: "hash" }];
      const health_check = { type: "TCP", delay_seconds: 2, timeout_seconds: 5 };
      for (const path of [task, other]) {
        sandbox.write(`opt/${path}`, JSON.stringify({ health_check, labels: { labels } }));
      }
      const untouched = sandbox.read(`opt/${other}`);
      const amended = async (amendment: object) => {
        sandbox.write("launcher/etc/amendments", `web {}\ndb ${JSON.stringify(amendment)}\n`);
        expect(await install()).toMatchObject({ code: 0 });
        return JSON.parse(sandbox.read(`opt/${task}`));
      };

      const info = { health_check: { timeout_seconds: 15 } };
      expect(await amended({ info, restarts: "web api" })).toEqual({
        health_check: { ...health_check, timeout_seconds: 15 },
        labels: { labels: [...labels, { key: "cdktf-mesos:restarts", value: "web api" }] },
      });
      expect((await amended({ info, restarts: "web" })).labels.labels[1].value).toBe("web");
      expect((await amended({})).labels).toEqual({ labels });
      expect(sandbox.read(`opt/${other}`)).toBe(untouched);
      expect(statSync(sandbox.path("opt", task)).mode & 0o777).toBe(0o600);
    });

    it("leaves a damaged definition to the deploy that repairs it", async () => {
      sandbox.write("opt/tasks/db-1-20260101000000.json", "{");
      sandbox.write("launcher/etc/amendments", 'db {"restarts":"web"}\n');

      expect(await install()).toMatchObject({ code: 0, stderr: expect.stringContaining("is damaged") });
      expect(sandbox.read("opt/tasks/db-1-20260101000000.json")).toBe("{");
    });

    it("has the first health check of definitions of earlier releases wait, and changes nothing else", async () => {
      const text = JSON.stringify({ delay_seconds: 0 });
      const definition = (delay_seconds: number) =>
        JSON.stringify({ text, health_check: { delay_seconds, interval_seconds: 5 } });
      for (const [task, seconds] of Object.entries({ a: 0, b: 0.5, c: 15 }))
        sandbox.write(`opt/tasks/${task}-1-20260101000000.json`, definition(seconds), 0o600);

      expect(await install()).toMatchObject({ code: 0 });

      const installed = ["a", "b", "c"].map((task) =>
        sandbox.read(`opt/tasks/${task}-1-20260101000000.json`),
      );
      expect(installed).toEqual([2, 0.5, 15].map(definition));
      expect(statSync(sandbox.path("opt/tasks/a-1-20260101000000.json")).mode & 0o777).toBe(0o600);
    });

    it("clears failed units of tasks that are gone, and no others", async () => {
      sandbox.write("opt/tasks/carts-1-20260101000000.json", "{}");
      sandbox.write("etc/systemd/system/mesos-task@.service", "of an earlier release");
      sandbox.command(
        "systemctl",
        `if [[ $1 == list-units ]]; then
          echo "mesos-task@carts-1-20260101000000.service loaded failed failed Mesos task"
          echo "mesos-task@carts-1-20250101000000.service not-found failed failed Mesos task"
        fi`,
      );

      expect(await install()).toMatchObject({ code: 0 });

      expect(sandbox.calls("systemctl")).toEqual([
        ["daemon-reload"],
        ["list-units", "--plain", "--no-legend", "--state=failed", "mesos-task@*.service"],
        ["reset-failed", "mesos-task@carts-1-20250101000000.service"],
      ]);
    });

    testWith(
      "systemd-analyze",
      "writes a unit that systemd takes, wherever a user has the launcher",
      async () => {
        // all that a directory's name may hold, see LauncherOptions
        const directory = sandbox.path("-o/..p/T.9_-/launcher");

        expect(await sandbox.run(join(root, "bin/install-launcher"), [directory, "3"])).toMatchObject({
          code: 0,
        });

        const unit = sandbox.path("etc/systemd/system/mesos-task@.service");
        expect(verify(unit)).toEqual({ status: 0, output: "" });
        rmSync(join(directory, "bin/run-task"));
        expect(verify(unit).output).toContain(`${directory}/bin/run-task is not executable`);
      },
      SYSTEMD_OF_ONE,
    );

    it("waits for another one that installs, before it touches a file", async () => {
      const turns = new Turns(sandbox);
      turns.noted("install");
      sandbox.command("systemctl", `[[ $1 == list-units ]] || exit 0\n${turns.last()}`);

      const both = await Promise.all([install(), install()]);

      expect(both.map(({ code }) => code)).toEqual([0, 0]);
      expect(turns.taken()).toEqual(["install", "begin", "end", "install", "begin", "end"]);
    });
  });

  it("says how it is used", async () => {
    expect(await sandbox.run(join(sandbox.launcher(), "bin/install-launcher"), [])).toMatchObject({
      code: 2,
      stderr: "usage: install-launcher DIRECTORY LAUNCHERS\n",
    });
  });

  it("has a unit that is started again after every end but the refusal of its definition, and ends whole", () => {
    const unit = readFileSync(shipped("mesos/launcher/systemd/mesos-task@.service"), "utf8");
    const [said = "", bounds = ""] = unit.split("NoNewPrivileges=yes\n");
    const settings = `${said}${bounds.replace(/^[^[]*/, "")}`
      .split("\n")
      .filter((line) => /^[A-Z]\w+=/.test(line));

    expect(settings).toEqual([
      "Description=Mesos task %i, kept running by mesos-execute",
      "After=network-online.target",
      "Before=mesos-master.service",
      "Wants=network-online.target",
      "StartLimitIntervalSec=0",
      "EnvironmentFile=-/etc/cdktf-mesos/secrets/tls.env",
      "ExecStart=@LAUNCHER_ROOT@/bin/run-task %i",
      "Restart=always",
      "RestartSec=10",
      "RestartPreventExitStatus=78",
      "SuccessExitStatus=143",
      "KillMode=mixed",
      "TimeoutStopSec=30",
      "SyslogIdentifier=mesos-task-%i",
      "WantedBy=multi-user.target",
    ]);
  });
});
