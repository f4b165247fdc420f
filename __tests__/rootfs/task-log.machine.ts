import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { eventually, Sandbox } from "./sandbox";

const TASK = "web-1-20260101000000";

/** Answers as the master and the agent at 10.0.1.5 do: a part of a file that lies below `files`. */
const MESOS = (folder: string) => `
url="\${@: -1}"
case "$*" in
  *:5050/slaves*) echo '{"slaves":[{"id":"S0","pid":"slave(1)@10.0.1.5:5051"}]}' ;;
  *:5050/api/v1*) cat '${folder}/tasks' 2>/dev/null ;;
  */files/read*)
    query=\${url#*\\?path=/} file='${folder}'/files/\${query%%&*}
    [[ -e $file && $url == 10.0.1.5:5051/* ]] || exit 22
    if [[ $url == *offset=-1 ]]; then
      echo "{\\"offset\\":$(stat -c %s "$file"),\\"data\\":\\"\\"}"
    else
      offset=\${url#*&offset=} length=\${url#*&length=} offset=\${offset%%&*} last=''
      # curl asks for each of a range
      if [[ $offset =~ ^.([0-9]+)-([0-9]+):65536.$ ]]; then offset=\${BASH_REMATCH[1]} last=\${BASH_REMATCH[2]}; fi
      for ((at = offset; at <= \${last:-$offset}; at += 65536)); do
        tail -c "+$((at + 1))" "$file" | head -c "$length" | jq -Rs '{data: .}'
      done
    fi
    ;;
  *) exit 22 ;;
esac`;

describe("task-log", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.command("curl", MESOS(sandbox.directory));
    tasks({});
  });

  afterEach(() => sandbox.remove());

  const run = (framework: string, timestamp = 10, id = TASK) => ({
    task_id: { value: id },
    framework_id: { value: framework },
    agent_id: { value: "S0" },
    statuses: [{ timestamp }],
  });

  function tasks(known: {
    tasks?: object[];
    completed_tasks?: object[];
    unreachable_tasks?: object[];
  }): void {
    writeFileSync(sandbox.path("tasks"), JSON.stringify({ get_tasks: known }));
  }

  function file(framework: string, stream: string, task = TASK): string {
    const folder = sandbox.path(`files/frameworks/${framework}/executors/${task}/runs/latest`);
    mkdirSync(folder, { recursive: true });
    return join(folder, stream);
  }

  const log = (...args: string[]) => sandbox.run(join(root, "bin/task-log"), args);

  it("prints the ends of what each copy of the service wrote, a line without an end included", async () => {
    const second = "web-2-20260101000000";
    tasks({ tasks: [run("F2", 10, second), run("F1"), run("F1", 10, "webs-1-20260101000000")] });
    writeFileSync(file("F1", "stdout"), "one\ntwo\nthree");
    writeFileSync(file("F1", "stderr"), "");
    writeFileSync(file("F2", "stderr", second), "wrong\n");

    expect(await log("web", "2")).toEqual({
      code: 0,
      stdout: "web-1 stdout | two\nweb-2 stderr | wrong\nweb-1 stdout | three\n",
      stderr: "",
    });
  });

  /** Health-check lines that Mesos writes to a task's standard error every five seconds. */
  const CHECK = `I1123 01:57:48.870725  1401 checker_process.cpp:1154] HTTP health check for task '${TASK}' returned: 200`;

  it("leaves out the health checks of Mesos, however many there are since the service wrote something", async () => {
    tasks({ tasks: [run("F1")] });
    const failed = CHECK.replace("I", "W").replace("checker_process", "health_checker");
    const checks = `${CHECK}\n${failed}\n`.repeat(1000);
    const own = `first\n${"second\n".repeat(9000)}wrong\n${checks}half${CHECK}\nI1123 01:57:48 mine\n${checks}`;
    writeFileSync(file("F1", "stderr"), own);

    expect((await log("web", "4")).stdout).toBe(
      ["second", "wrong", "half", "I1123 01:57:48 mine"].map((line) => `web-1 stderr | ${line}\n`).join(""),
    );
  });

  it("takes what runs before what has ended, and of that the last", async () => {
    for (const framework of ["F1", "F2", "F3"]) writeFileSync(file(framework, "stdout"), `of ${framework}\n`);
    tasks({ completed_tasks: [run("F1", 30), run("F2", 20)] });
    expect((await log("web", "5")).stdout).toBe("web-1 stdout | of F1\n");

    tasks({ tasks: [run("F3", 10)], completed_tasks: [run("F1", 30)] });
    expect((await log("web", "5")).stdout).toBe("web-1 stdout | of F3\n");
  });

  it("follows what is written and what is started meanwhile, and ends with its input", async () => {
    tasks({ tasks: [run("F1")] });
    writeFileSync(file("F1", "stdout"), "old\nfirst\n");
    const out = sandbox.write("out", "");
    sandbox.write("waits", "");
    const follow = `while [[ -e '${sandbox.path("waits")}' ]]; do sleep 0.1; done | '${root}/bin/task-log' web 1 follow >'${out}'`;
    const following = sandbox.start(sandbox.write("follow", follow), []);
    const told = () => sandbox.read("out");
    await eventually(() => told() === "web-1 stdout | first\n");

    appendFileSync(file("F1", "stdout"), `${"x".repeat(70_000)}\nhal`);
    await eventually(() => told().endsWith(`| ${"x".repeat(70_000)}\n`));
    // no leading master answers while another one is elected
    rmSync(sandbox.path("tasks"));
    appendFileSync(file("F1", "stdout"), `f${CHECK}\n${CHECK}\n`);
    await eventually(() => told().endsWith("\nweb-1 stdout | half\n"));
    writeFileSync(file("F2", "stdout"), "begin\nagain\n");
    tasks({ tasks: [run("F2", 20)], completed_tasks: [run("F1", 30)] });
    await eventually(() => told().endsWith("| half\nweb-1 stdout | begin\nweb-1 stdout | again\n"));
    rmSync(sandbox.path("waits"));

    expect(await following.ended).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(told()).not.toContain("old");
  });

  it("prints nothing where Mesos knows no task of it", async () => {
    expect(await log("web", "5")).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("fails when no leading master answers", async () => {
    sandbox.command("curl", "exit 7");

    expect(await log("web", "5")).toEqual({
      code: 1,
      stdout: "",
      stderr: "task-log: no leading master answers, so it is unknown where web runs\n",
    });
  });

  it("says how it is used", async () => {
    for (const args of [["web"], ["web", "x"], ["web", "1", "all"]]) {
      expect(await log(...args)).toMatchObject({ code: 2, stderr: "usage: task-log NAME LINES [follow]\n" });
    }
  });
});
