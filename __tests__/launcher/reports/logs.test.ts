import type { Decision } from "../../../machines/launcher/model/decision";
import { logText } from "../../../machines/protocol/requests/logs";
import { ownLines } from "../../../machines/runtime/model/executor-lines";
import type { GetTasks } from "../../../machines/runtime/model/mesos-json";
import { definitionOf } from "../support/mesos-state";
import { TestHost } from "../support/test-host";
import { attempt, record, serveFiles, TASK } from "./support";

const CHECK = `I1123 01:57:48.870725  1401 checker_process.cpp:1154] HTTP health check for task '${TASK}' returned: 200`;

let host: TestHost;
beforeEach(() => (host = new TestHost()));

describe("service-log", () => {
  const run = (framework: string, timestamp = 10, id = TASK) =>
    attempt(framework, [{ state: "TASK_RUNNING", timestamp }], { id });
  const knows = (tasks: GetTasks | undefined) => (host.mesos.tasks = async () => tasks);
  async function log(names: string, lines: number, follow = false) {
    const answer = await host.request(
      "service-log",
      { services: names.split(","), lines, follow },
      { openSec: 5 },
    );
    return { stdout: answer.events.map(logText).join(""), stderr: answer.log.join("\n") };
  }

  it("prints the last lines of each replica, with an unterminated line at the end", async () => {
    knows({
      tasks: [run("F2", 10, "web-2-20260101000000"), run("F1"), run("F3", 10, "webs-1-20260101000000")],
    });
    serveFiles(host, {
      "F1/stdout": "one\nt\0wo\nthree",
      "F1/stderr": "",
      "F2/stderr": "wrong\n",
      "F3/stdout": "no\n",
    });

    expect(await log("web", 2)).toEqual({
      stdout: "web-1 stdout | two\nweb-2 stderr | wrong\nweb-1 stdout | three\n",
      stderr: "",
    });
    expect((await log("web", 0)).stdout).toBe("");
    expect((await log("webs,web", 1)).stdout).toBe(
      "webs-1 stdout | no\nweb-2 stderr | wrong\nweb-1 stdout | three\n",
    );
  });

  it("asks for the output of many replicas at once, and prints it in their order", async () => {
    const numbers = Array.from({ length: 20 }, (_, index) => index + 1);
    knows({ tasks: numbers.map((number) => run(`F${number}`, 10, `web-${number}-20260101000000`)) });
    serveFiles(host, Object.fromEntries(numbers.map((number) => [`F${number}/stdout`, `${number}\n`])));
    const { read } = host.mesos;
    let [open, most] = [0, 0];
    host.mesos.read = async (endpoint, path) => {
      most = Math.max(most, ++open);
      await host.clock.sleep(path.includes("/F1/") ? 0.2 : 0.01);
      open--;
      return read(endpoint, path);
    };

    expect((await log("web", 2)).stdout).toBe(numbers.map((one) => `web-${one} stdout | ${one}\n`).join(""));
    expect(most).toBe(32);
  });

  it("says if an agent serves no output of a replica", async () => {
    knows({ tasks: [run("F1")] });
    serveFiles(host, {});

    expect(await log("web", 2)).toEqual({
      stdout: "",
      stderr: `the agent of ${TASK} does not answer, or has no output of it`,
    });
  });

  it("leaves out the health checks of Mesos, however many there are since the service wrote something", async () => {
    const checks =
      `${CHECK}\n${CHECK.replace("I", "W").replace("checker_process", "health_checker")}\n`.repeat(1000);
    knows({ tasks: [run("F1")] });
    serveFiles(host, {
      "F1/stderr": `first\n${"second\n".repeat(9000)}wrong\n${checks}half${CHECK}\nI1123 01:57:48 mine\n${checks}`,
    });

    expect((await log("web", 4)).stdout).toBe(
      ["second", "wrong", "half", "I1123 01:57:48 mine"].map((line) => `web-1 stderr | ${line}\n`).join(""),
    );
  });

  it("prefers a running task, and otherwise takes the one that ended last", async () => {
    serveFiles(host, { "F1/stdout": "of F1\n", "F2/stdout": "of F2\n", "F3/stdout": "of F3\n" });
    knows({ completed_tasks: [run("F1", 30), run("F2", 20)] });
    expect((await log("web", 5)).stdout).toBe("web-1 stdout | of F1\n");

    knows({ tasks: [run("F3", 10)], completed_tasks: [run("F1", 30)] });
    expect((await log("web", 5)).stdout).toBe("web-1 stdout | of F3\n");
  });

  it("follows new output and new tasks, and exits when its input ends", async () => {
    const long = "x".repeat(70_000);
    const files = { "F1/stdout": "old\nfirst\n", "F2/stdout": "begin\nagain\n" };
    serveFiles(host, files);
    knows({ tasks: [run("F1")] });
    host.clock.after(0.5, () => (files["F1/stdout"] += `${long}\nhal`));
    // No leading master answers while another one is elected.
    host.clock.after(1.5, () => knows(undefined));
    host.clock.after(1.5, () => (files["F1/stdout"] += `f${CHECK}\n${CHECK}\n`));
    host.clock.after(2.5, () => knows({ tasks: [run("F2", 20)], completed_tasks: [run("F1", 30)] }));

    expect(await log("web", 1, true)).toEqual({
      stdout: ["first", long, "half", "begin", "again"].map((line) => `web-1 stdout | ${line}\n`).join(""),
      stderr: "",
    });
  });

  const followed = async () => (await log("web", 1, true)).stdout.replace(/^.* \| /gm, "");

  it("follows a run to its last words, also one that begins and ends between two looks", async () => {
    const files = {
      "F0/stderr": "long ago\n",
      "F1/stderr": "up\n",
      "F2/stderr": "crash 2\n",
      "F3/stderr": "up again\n",
    };
    serveFiles(host, files);
    knows({ tasks: [run("F1")] });
    host.clock.after(1.5, () => {
      files["F1/stderr"] += "crash 1";
      knows({ tasks: [run("F3", 40)], completed_tasks: [run("F0", 5), run("F2", 30)] });
    });

    expect(await followed()).toBe("up\ncrash 1\ncrash 2\nup again\n");
  });

  it("repeats nothing while two versions run, or when the new one ends", async () => {
    const next = run("F2", 20, "web-1-20270101000000");
    const files = { "F1/stdout": "old\nfirst\n", "F2/stdout": "new\n" };
    serveFiles(host, files);
    knows({ tasks: [run("F1")] });
    host.clock.after(0.5, () => knows({ tasks: [run("F1"), next] }));
    host.clock.after(1.5, () => (files["F1/stdout"] += "second\n"));
    host.clock.after(2.5, () => knows({ tasks: [run("F1")], completed_tasks: [next] }));

    expect(await followed()).toBe("first\nnew\nsecond\n");
  });

  it("asks again for the end of a run if its agent misses a request", async () => {
    serveFiles(host, { "F1/stdout": "up\n" });
    knows({ tasks: [run("F1")] });
    host.clock.after(0.5, () => {
      serveFiles(host, {});
      knows({ completed_tasks: [run("F1", 20)] });
    });
    host.clock.after(1.5, () => serveFiles(host, { "F1/stdout": "up\ncrash\n" }));

    expect(await followed()).toBe("up\ncrash\n");
  });

  it("begins with the last lines if an agent answers late", async () => {
    serveFiles(host, {});
    knows({ tasks: [run("F1")] });
    host.clock.after(1.5, () => serveFiles(host, { "F1/stdout": "old\nlast\n" }));

    expect(await followed()).toBe("last\n");
  });

  it.each([
    ["has never stopped", "20260101000000", "web-1 stdout (failed update) | crash\n"],
    ["was rolled back to", "20260202000001", "web-1 stdout (failed update) | crash\n"],
    ["is of a later deploy", "20260303000000", ""],
  ])("adds a failed update until the next one: the version that runs %s", async (_, generation, failed) => {
    const crash = attempt("F2", [{ state: "TASK_FAILED", timestamp: 20 }], {
      id: "web-1-20260202000000",
      hash: "h2",
    });
    serveFiles(host, { "F1/stdout": "up\n", "F2/stdout": "crash\n" });
    knows({ tasks: [run("F1", 10, `web-1-${generation}`)], completed_tasks: [crash] });

    expect((await log("web", 5)).stdout).toBe(`${failed}web-1 stdout | up\n`);
  });

  it("prints nothing if Mesos knows no task of it, and fails if no leading master answers", async () => {
    expect(await log("web", 5)).toEqual({ stdout: "", stderr: "" });

    knows(undefined);
    await expect(log("web", 5)).rejects.toMatchObject({ code: "no-leader" });
  });

  it.each([-1, 0.5, NaN])("refuses %d lines", async (lines) => {
    await expect(log("web", lines)).rejects.toMatchObject({ code: "bad-request" });
  });
});

it("the lines of the executor, and the processes that it kills, are left out", () => {
  const executor = (text: string) => `I1123 01:57:48.870725  1401 executor.cpp:190] ${text}`;
  const tree = [executor("Sent SIGTERM to the following process trees:"), "[ ", "--- 7 sleep", "]"];
  const lines = [
    "Marked '/' as rslave",
    executor("Starting"),
    "one",
    ...tree,
    `two${executor("Exited")}`,
    "]",
    "",
  ];

  expect(ownLines(lines)).toEqual(["one", "two", "]", ""]);
});

describe("start-log", () => {
  it("prints the last lines of each record, each after its replica, unless the launcher stands by", async () => {
    const decisions: Record<string, Decision> = {
      "web-1": "go",
      "web-2": { standby: "10.0.0.5 leads" },
      "web-3": { wait: "no room" },
      "webs-1": "go",
    };
    for (const [replica, decision] of Object.entries(decisions)) {
      host.install(definitionOf(`${replica}-20260101000000`));
      record(host, `${replica}-20260101000000`, {
        decision,
        earlier: ["one", "two"],
        output: ["three", "I20260101 11:25:46.311609 27718 scheduler.cpp:189] Version: 1.11.0"],
      });
    }

    const log = async (lines: number) =>
      (await host.request("start-log", { services: ["web"], lines })).result;

    expect(await log(2)).toEqual([
      { replica: "web-1", lines: ["two", "three"] },
      { replica: "web-3", lines: ["three", "wait no room"] },
    ]);
    expect((await log(0)).flatMap(({ lines }) => lines)).toEqual([]);
  });
});
