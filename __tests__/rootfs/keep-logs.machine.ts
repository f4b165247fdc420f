import {
  appendFileSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";

import { ownLines } from "../../launcher/commands/reports/sandbox";
import { NodeSandbox } from "./node-sandbox";
import { eventually, type Running } from "./sandbox";

const SCRIPT = "opt/cdktf-mesos/bin/keep-logs";
const SANDBOXES = "var/lib/mesos/agent/slaves";

/** Bytes of each file that stay on the disk in these tests, and bytes that are read at once. */
const [STAYS, MOST] = [256 * 1024, 64 * 1024];

const CHECK = "I1221 10:00:00.123456    77 health_checker.cpp:123] HTTP health check for task 'web-1' passed";

describe("keep-logs", () => {
  let sandbox: NodeSandbox;
  let output: string;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    output = sandbox.path("output");
    writeFileSync(output, "");
    mkdirSync(sandbox.path("var/lib/mesos/logs"), { recursive: true });
    const script = sandbox
      .read(SCRIPT)
      .replace(/^readonly STAYS=.*$/m, `readonly STAYS=${STAYS}`)
      .replace(/^readonly MOST=.*$/m, `readonly MOST=${MOST}`)
      .replace(/^readonly TICK_SEC=.*$/m, "readonly TICK_SEC=0.1")
      .replace(/^main$/m, `main >>'${output}'`);
    sandbox.write(SCRIPT, script, 0o755);
  });

  afterEach(() => sandbox.remove());

  const start = () => sandbox.start(sandbox.path(SCRIPT), []);
  const kept = () => readFileSync(output, "utf8");

  /** The output of a task, which has a directory for each of its runs. */
  function log(task: string, stream = "stdout", container = "C1"): string {
    const path = sandbox.path(SANDBOXES, `S0/frameworks/F1/executors/${task}/runs/${container}/${stream}`);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  async function stop({ pid, ended }: Running): Promise<void> {
    process.kill(-pid, "SIGTERM");
    await ended;
  }

  it("prints each line once, after its copy, also when it starts again", async () => {
    const [out, err] = [log("web-1-20260101000000"), log("web-1-20260101000000", "stderr")];
    writeFileSync(out, "one\ntwo\n");
    writeFileSync(err, `${CHECK}\noh${CHECK}\n`);
    const first = start();
    await eventually(() => kept().includes("two") && kept().includes("oh"));
    appendFileSync(out, "three\n");
    await eventually(() => kept().includes("three"));
    await eventually(() => sandbox.read("var/lib/mesos/logs/read").includes("14 S0/"));
    await stop(first);
    appendFileSync(out, "four\n");
    const second = start();
    await eventually(() => kept().includes("four"));
    await stop(second);

    expect(kept().trimEnd().split("\n").sort()).toEqual([
      "web-1 stderr | oh",
      "web-1 stdout | four",
      "web-1 stdout | one",
      "web-1 stdout | three",
      "web-1 stdout | two",
    ]);
  });

  it("waits for the end of a line, but not for ever", async () => {
    const path = log("by-hand");
    writeFileSync(path, "half");
    const running = start();
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(kept()).toBe("");
    appendFileSync(path, " and half\nthe last");
    await eventually(() => kept().includes("the last"));
    await stop(running);

    expect(kept()).toBe("by-hand stdout | half and half\nby-hand stdout | the last\n");
  });

  it("frees the disk of old output, and leaves the length of the file", async () => {
    const path = log("web-2-20260101000000");
    const line = `${"x".repeat(99)}\n`;
    writeFileSync(path, "");
    const running = start();
    for (let part = 0; part < 12; part++) {
      appendFileSync(path, line.repeat(600));
      await eventually(() => kept().length >= (part + 1) * 600 * (line.length + "web-2 stdout | ".length));
    }
    await eventually(() => statSync(path).blocks * 512 <= 2 * STAYS);
    await stop(running);

    expect(statSync(path).size).toBe(12 * 600 * line.length);
    expect(readFileSync(path, "utf8").endsWith(line.repeat(STAYS / 100))).toBe(true);
    expect(kept()).toBe(`web-2 stdout | ${line}`.repeat(12 * 600));
  });

  it("says how much is missing when a task writes faster than it reads", async () => {
    writeFileSync(log("web-1-20260101000000"), `${"x".repeat(99)}\n`.repeat((2 * STAYS) / 64));
    const running = start();
    await eventually(() => kept().length > STAYS);
    await stop(running);

    expect(kept()).toMatch(/^web-1 stdout \| \(\d+ bytes are missing here: /);
  });

  it("reads a file to its end, even if it has not changed for a while", async () => {
    const path = log("web-1-20260101000000");
    writeFileSync(path, `${"x".repeat(99)}\n`.repeat((2 * MOST) / 100) + "the last\n");
    utimesSync(path, new Date(), new Date(Date.now() - 60_000));
    const running = start();
    await eventually(() => kept().endsWith("web-1 stdout | the last\n"));
    await stop(running);
  });

  it("follows no link, which a task could set to a file of the machine", async () => {
    const secret = sandbox.write("secret", "secret\n");
    symlinkSync(secret, log("evil-1-20260101000000"));
    writeFileSync(log("web-1-20260101000000"), "fine\n");
    const running = start();
    await eventually(() => kept().includes("fine"));
    await stop(running);

    expect(kept()).toBe("web-1 stdout | fine\n");
  });

  it("leaves out the health checks, like the launcher, but keeps the executor's lines", () => {
    const pattern = new RegExp(/CHECK='(.*)'$/m.exec(sandbox.read(SCRIPT))?.[1] ?? "");
    const lines = ["health_checker", "checker_process", "executor"].map((file) =>
      CHECK.replace("health_checker", file),
    );

    expect(lines.map((line) => pattern.test(line))).toEqual([true, true, false]);
    expect(ownLines(lines)).toEqual([]);
  });
});
