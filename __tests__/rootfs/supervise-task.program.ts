import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const PROGRAM = join(__dirname, "../../machines/rootfs/agent/opt/cdktf-mesos/images/bin/supervise-task");

const argumentsFor = (signal: number, script: string, events = "", ending = "-") => [
  `${signal}`,
  "any",
  "",
  events,
  ending,
  "sh",
  "-c",
  script,
];

/** Starts a process in a session of its own, and prints its id. */
const DAEMON = "setsid sleep 100 & echo $!";

describe("supervise-task", () => {
  test.each([
    ["exit 137", { status: 137, signal: null }],
    ["kill -KILL $$", { status: null, signal: "SIGKILL" }],
    ["kill -TERM $$", { status: null, signal: "SIGTERM" }],
  ])("exits in the same way as the main process: %s", (script, end) => {
    expect(spawnSync(PROGRAM, argumentsFor(15, script))).toMatchObject(end);
  });

  test.each([
    [0, [137, null]],
    [1, [null, "SIGKILL"]],
  ])(
    "leaves the end of a failed task to Mesos only after a kill for lack of memory: %s kills",
    async (kills, end) => {
      const folder = mkdtempSync(join(tmpdir(), "events-"));
      writeFileSync(join(folder, "events"), `oom 0\noom_kill ${kills}\noom_group_kill 0\n`);
      const front = spawn(PROGRAM, argumentsFor(15, "exit 137", join(folder, "events")), { stdio: "ignore" });
      const mesos = kills === 0 ? undefined : setTimeout(() => front.kill("SIGKILL"), 1000);

      expect(await once(front, "close")).toEqual(end);
      clearTimeout(mesos);
      rmSync(folder, { recursive: true });
    },
  );

  test.each([
    ["", true, 0, [0, null]],
    ["true", false, 0, [0, null]],
    ["true", true, 0, [null, "SIGTERM"]],
    ["true", true, 1, [null, "SIGTERM"]],
  ])(
    "lets no task complete or fail because it is stopped: may complete %j, stopped %s, exit code %i",
    async (may, isStopped, code, end) => {
      const script = `trap "exit ${code}" TERM; echo ready; ${isStopped ? "sleep 100 & wait" : ""}`;
      const front = spawn(PROGRAM, argumentsFor(15, script, "", may ? "may-complete" : "-"));
      const closed = once(front, "close");
      await once(front.stdout, "data");
      // The task may be ready before this process catches signal 15.
      const catchesTerm = () =>
        /^SigCgt:.*[4-7c-f]...$/m.test(readFileSync(`/proc/${front.pid}/status`, "utf8"));
      while (isStopped && !catchesTerm()) await new Promise(setImmediate);
      if (isStopped) front.kill("SIGTERM");

      expect(await closed).toEqual(end);
    },
  );

  it("copies all output", () => {
    const script = "head -c 900000 /dev/zero; echo late >&2";
    const { stdout, stderr } = spawnSync(PROGRAM, argumentsFor(15, script), { encoding: "utf8" });

    expect([stdout.length, stderr]).toEqual([900_000, "late\n"]);
  });

  it("copies the last line if the task ends while the reader is behind", () => {
    const script = "head -c 65536 /dev/zero; sleep 0.2; echo last; sleep 0.2";
    const slowly = ["-c", '"$0" "$@" | { sleep 1; tail -c 5; }', PROGRAM, ...argumentsFor(15, script)];

    expect(spawnSync("sh", slowly, { encoding: "utf8" }).stdout).toBe("last\n");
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
