import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { type ClusterEvent, eventLine, plainEvent } from "../../../cli/commands/events/cluster-event";
import { MergedEvents } from "../../../cli/commands/events/merged-events";
import { apiScript } from "../../support/fake-launcher";
import { BEGINS } from "../../support/login-shells";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../tools/bin/sock-shop.js");
const RUN = { service: "web", task: "web-1-20260101000000", framework: "F-1", machine: "10.0.1.1" };

describe("the events of several masters", () => {
  function merge(...records: [master: string, event: ClusterEvent][]): ClusterEvent[] {
    const merged = new MergedEvents();
    for (const [master, event] of records) merged.add(master, event);
    return merged.take();
  }

  it("list an end once, with its reason and its earliest time, however late a master noticed it", () => {
    const failed = { ...RUN, time: 12, kind: "failed", state: "TASK_FAILED", reason: "exit 1" } as const;

    expect(
      merge(
        ["a", { ...RUN, time: 9000, kind: "ended" }],
        ["b", { ...failed, machine: undefined }],
        ["c", { ...RUN, time: 11, kind: "ended" }],
      ),
    ).toEqual([{ ...failed, time: 11 }]);
  });

  it.each([
    ["both have noticed", "a10 a20 b12 b22", [10, 20]],
    ["one has missed the first time", "a10 a20 b21", [10, 20]],
    ["each has noticed another time", "a10 b500", [10, 500]],
    ["both send again", "a10 a20 b12 b22 b12 b22 a10 a20", [10, 20]],
  ])("have a change as often as it happened when %s", (_, records, times) => {
    const all = records
      .split(" ")
      .map((one): [string, ClusterEvent] => [
        one.charAt(0),
        { ...RUN, kind: "unhealthy", time: Number(one.slice(1)) },
      ]);

    expect(merge(...all).map(({ time }) => time)).toEqual(times);
  });

  it("wait a moment for a better record, and come only once", () => {
    const merged = new MergedEvents();
    merged.add("a", { ...RUN, time: 1, kind: "ended" }, 1000);
    expect(merged.take(999)).toEqual([]);

    merged.add("b", { ...RUN, time: 1, kind: "ended", reason: "replaced" }, 1500);
    expect(merged.take(1000)).toMatchObject([{ reason: "replaced" }]);
    merged.add("c", { ...RUN, time: 1, kind: "ended" }, 2500);
    expect(merged.take()).toEqual([]);
  });
});

describe("an event", () => {
  it.each([
    [{ ...RUN, kind: "started" }, "web-1 started on 10.0.1.1"],
    [{ ...RUN, kind: "failed", state: "TASK_LOST" }, "web-1 failed on 10.0.1.1: TASK_LOST"],
    [{ ...RUN, kind: "moving" }, "web-1 is moving to another agent"],
    [
      { task: RUN.task, kind: "waiting", reason: "a\u001b[2J\u009bb\r\n\u202ec" },
      "web-1 waits to start: a b c",
    ],
    [{ kind: "leader", machine: "10.0.0.2" }, "10.0.0.2 is the leading master"],
  ])("is a line of plain text: %j", (fields, words) => {
    const event = plainEvent({ ...fields, time: 1 } as ClusterEvent);

    expect(eventLine(event, { masters: [], agents: [] }).replace(/^\S+ /, "")).toBe(words);
  });

  it("shows its machine by name, if that is known", () => {
    expect(
      eventLine({ ...RUN, time: 1, kind: "started" }, { masters: [], agents: ["other", RUN.machine] }),
    ).toMatch(/ web-1 started on agent-2$/);
  });
});

describe("the command events", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  const MASTERS = ["192.0.2.1", "192.0.2.2"];
  const OUTPUTS = {
    cluster: { value: { ssh_user: "ubuntu", masters: MASTERS.map((host) => ({ host })) } },
    agent_addresses: { value: ["192.0.2.7"] },
    exports: { value: "export KEY=key SSH_PORT=22" },
  };
  const NO_LAUNCHER = "exit 127";
  const started = { ...RUN, time: 60, kind: "started" } as const;
  const ended = { ...RUN, time: 7200, kind: "ended" } as const;
  const prints = (...all: ClusterEvent[]) => `event '${JSON.stringify(all)}'`;

  /** Runs it with an `ssh` that connects nowhere, and answers for each master by a command. Interrupts it once a text is printed. */
  async function run(answers: string[], args: string[], until?: string) {
    const folder = mkdtempSync(join(directory, "project-"));
    const program = (file: string, text: string) =>
      writeFileSync(join(folder, file), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
    const cases = MASTERS.map((host, at) =>
      answers[at] === NO_LAUNCHER
        ? `*${host}*) ${NO_LAUNCHER} ;;`
        : `*${host}*) ${apiScript(`events*) ${answers[at]} ;; status*) echo '[{"service":"web"}]' ;;`)} ;;`,
    ).join("\n");
    program("terraform", `echo '${JSON.stringify(OUTPUTS)}'`);
    program("ssh", `${BEGINS}\ncase "$*" in\n${cases}\nesac`);
    const child = spawn(process.execPath, [COMMAND, "events", ...args], {
      cwd: folder,
      env: { ...process.env, HOME: folder, TZ: "UTC", PATH: `${folder}:${process.env.PATH}` },
    });
    const output = { stdout: "", stderr: "" };
    child.stderr.on("data", (more: Buffer) => (output.stderr += more.toString()));
    child.stdout.on("data", (more: Buffer) => {
      output.stdout += more.toString();
      if (until !== undefined && output.stdout.includes(until)) child.kill("SIGINT");
    });
    const [code] = (await once(child, "close")) as [number];
    return { code, ...output };
  }

  it("prints JSON since a time, and names a master without a launcher", async () => {
    expect(
      await run([NO_LAUNCHER, prints(started, ended)], ["web", "--json", "--since", "1970-01-01T01:00"]),
    ).toEqual({
      code: 0,
      stdout: `${JSON.stringify(ended)}\n`,
      stderr: "sock-shop: master-1 records no events, because it has no launcher; deploy first\n",
    });
  });

  it("prints the events of several services, and of no other", async () => {
    const answer = prints(
      ...["web", "db", "mail"].map((service) => ({
        ...started,
        service,
        task: `${service}-1-20260101000000`,
        framework: service,
      })),
    );

    const { stdout } = await run([answer, answer], ["web", "db"]);

    expect(stdout.match(/\w+(?=-1 started)/g)?.sort()).toEqual(["db", "web"]);
  });

  it("follows all masters until Ctrl-C, and prints each event once", async () => {
    const follows = (event: ClusterEvent) =>
      `${prints(started)}; if [[ $params == *follow* ]]; then ${prints(event)}; while kill -0 $PPID; do sleep 0.1; done; fi`;

    expect(
      await run([follows(ended), follows({ ...ended, reason: "it is replaced" })], ["-f"], "ended"),
    ).toEqual({
      code: 0,
      stdout:
        "1970-01-01T00:01:00 web-1 started on 10.0.1.1\n1970-01-01T02:00:00 web-1 ended on 10.0.1.1: it is replaced\n",
      stderr: "",
    });
  });

  it.each([
    ["no master has it", NO_LAUNCHER, "web", /no master could be queried: .*deploy first\n$/],
    [
      "the service is unknown",
      ":",
      "wob",
      /SERVICE must be a deployed service, got "wob"; did you mean web\? deployed: web\n$/,
    ],
    ["the service name is invalid", prints(started), "a b", /SERVICE must be a deployed service, got "a b"/],
  ])("fails if %s", async (_, answer, service, message) => {
    expect(await run([answer, answer], [service])).toEqual({
      code: 2,
      stdout: "",
      stderr: expect.stringMatching(message),
    });
  });
});
