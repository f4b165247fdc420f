import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";

const PROGRAM = join(__dirname, "../../lib/machine/rootfs/agent/opt/cdktf-mesos/images/bin/supervise-task");

const argumentsFor = (signal: number, script: string) => [`${signal}`, "any", "", "sh", "-c", script];

/** Starts a process in a session of its own, and prints its id. */
const DAEMON = "setsid sleep 100 & echo $!";

describe("supervise-task", () => {
  test.each([
    ["exit 137", { status: 137, signal: null }],
    ["kill -KILL $$", { status: null, signal: "SIGKILL" }],
    ["kill -TERM $$", { status: null, signal: "SIGTERM" }],
  ])("ends as the main process does: %s", (script, end) => {
    expect(spawnSync(PROGRAM, argumentsFor(15, script))).toMatchObject(end);
  });

  it("copies all output, also that of processes which outlive the main one", () => {
    const script =
      "(while kill -0 $$; do sleep 0.05; done 2>/dev/null; echo late >&2) & head -c 900000 /dev/zero";
    const { stdout, stderr } = spawnSync(PROGRAM, argumentsFor(0, script), { encoding: "utf8" });

    expect([stdout.length, stderr]).toEqual([900_000, "late\n"]);
  });

  it("kills all other processes when the main one exits", () => {
    const { stdout } = spawnSync(PROGRAM, argumentsFor(15, DAEMON), { encoding: "utf8" });

    expect(existsSync(`/proc/${Number(stdout)}`)).toBe(false);
  });

  it("kills all processes when it is killed, as after the grace period", async () => {
    const front = spawn(PROGRAM, argumentsFor(15, `${DAEMON}; sleep 100`));
    const [daemon] = (await once(front.stdout, "data")) as [Buffer];
    front.kill("SIGKILL");
    await once(front, "close");

    expect(existsSync(`/proc/${Number(daemon.toString())}`)).toBe(false);
  });
});
