import { existsSync, readdirSync } from "node:fs";

import { makeKeyPair } from "../../tools/simulation/aws/account/key-pair";
import { Sandbox, shipped } from "./sandbox";

const SCRIPT = shipped("mesos/ssh/local-scripts/bin/copy-history");

const TASK = "monitoring-1-20261221120000";

describe("copy-history", () => {
  let sandbox: Sandbox;

  beforeEach(() => {
    sandbox = new Sandbox();
    // All machines are this one. A folder takes the place of /proc, with the executor and the process of the container.
    sandbox.command("ssh", 'exec sh -c "${*: -1}"');
    sandbox.command("sudo", 'exec "${@//\\/proc\\//$HOME/proc/}"');
    for (const pid of [7, 8]) sandbox.write(`proc/${pid}/environ`, `MESOS_EXECUTOR_ID=${TASK}\0`);
    for (const file of [
      "wal/00000001",
      "BLOCK/meta.json",
      "BLOCK/chunks/000001",
      "HALF.tmp-for-creation/meta.json",
      "lock",
    ])
      sandbox.write(`proc/8/root/prometheus/${file}`, file);
    sandbox.write("proc/8/root/etc/passwd", "");
    sandbox.write("volume/.keep", "");
  });
  afterEach(() => sandbox.remove());

  /** Makes the master report the task. */
  function runs(copy: object = {}, agent = "10.0.16.5"): void {
    const copies = [
      { service: "monitoring", mesos: [{ task: TASK, state: "TASK_RUNNING", agent }], ...copy },
    ];
    sandbox.write(`launcher/tasks/${TASK}.json`, "");
    sandbox.write("launcher/bin/status", `#!/bin/sh\necho '${JSON.stringify(copies)}'`, 0o755);
  }

  const run = (path = "/prometheus") =>
    sandbox.run(SCRIPT, ["monitoring", path, sandbox.path("volume")], {
      SSH_HOSTS: "192.0.2.1/i-1 192.0.2.4/i-4 192.0.2.5/i-5",
      AGENT_ADDRESSES: "10.0.16.4 10.0.16.5",
      VOLUME_AGENT: "0",
      SSH_USER: "ubuntu",
      SSH_PORT: "22",
      SSH_BASTION: "",
      SSH_BASTION_PORT: "22",
      SSH_KEY_FILE: sandbox.write("key", makeKeyPair("").private, 0o600),
      LAUNCHER_ROOT: sandbox.path("launcher"),
    });
  const logins = () => sandbox.calls("ssh").map((args) => args.at(-2)?.split("@")[1]);

  it("copies the log and the whole blocks from the agent of the task to that of the volume, once", async () => {
    runs();

    expect(await run()).toEqual({
      code: 0,
      stdout: "",
      stderr: "copying the history of monitoring to the volume volume\n",
    });
    expect(logins()).toEqual(["192.0.2.1", "192.0.2.5", "192.0.2.4"]);
    expect(readdirSync(sandbox.path("volume/data")).sort()).toEqual(["BLOCK", "wal"]);
    expect(sandbox.read("volume/data/BLOCK/chunks/000001")).toBe("BLOCK/chunks/000001");
    expect(existsSync(sandbox.path("proc/8/root/prometheus/.copy"))).toBe(false);
    expect(await run()).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("has data already, which stays"),
    });
  });

  it("does nothing on a new cluster, or if the task has a volume", async () => {
    expect(await run()).toEqual({ code: 0, stdout: "", stderr: "" });
    runs({ volumes: [{}] });
    expect(await run()).toEqual({ code: 0, stdout: "", stderr: "" });

    expect(logins()).toEqual(["192.0.2.1", "192.0.2.1"]);
  });

  it("continues if the task has stored nothing", async () => {
    runs();

    expect(await run("/other")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("has no history yet"),
    });
    expect(existsSync(sandbox.path("volume/data"))).toBe(false);
  });

  it("stops the deploy if the copy fails, but not for an agent that AWS scales", async () => {
    runs();
    sandbox.write("proc/8/environ", "");
    expect(await run()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("npx cdktf-mesos stop monitoring"),
    });
    runs({}, "10.0.48.9");
    expect(await run()).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("its history is not copied"),
    });

    expect(existsSync(sandbox.path("volume/data"))).toBe(false);
  });
});
