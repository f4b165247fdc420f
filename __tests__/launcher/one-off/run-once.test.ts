import { offersLock } from "../../../machines/runtime/model/paths";
import type { ProcessListener } from "../../../machines/runtime/system/ports";
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import type { RunOnce } from "../../../machines/protocol/requests/run-once";
import { Session } from "../../../client/cluster/launcher/session";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { serveFiles } from "../reports/support";
import { channelTo } from "../support/in-process";
import { agentJson, definitionOf, masterState } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const DEFINITION = definitionOf("by-hand-1");
const LOG = "I1224 03:00:00.000000     7 executor.cpp:740]";
const SUBSCRIBED = "Subscribed with ID F1";
const STARTED = [
  SUBSCRIBED,
  "Submitted task 't' to agent 'A-1'",
  "Received status update TASK_RUNNING for task 't'",
];
const SERVICE = { service: "web", command: [], isHeld: true };

let host: TestHost;
let execute: { args: readonly string[]; environment?: object; to: ProcessListener; isKilled?: true };

/** Makes `mesos-execute` print these lines at its start. */
function prints(...lines: string[]): void {
  host.processes.start = (_, args, { environment }, to) => {
    execute = { args, environment, to };
    host.clock.after(0.1, () => lines.forEach(to.line));
    return { kill: () => (execute.isKilled = true) };
  };
}

function endsAfter(seconds: number, state = "TASK_FINISHED", ...details: string[]): void {
  host.clock.after(seconds, () => {
    [`Received status update ${state} for task 't'`, ...details].forEach(execute.to.line);
    execute.to.ended(0);
  });
}

async function run(params: RunOnce = { definition: DEFINITION }, openSec?: number) {
  const answer = await host.request("run-once", params, { openSec });
  const text = (kind: string) =>
    answer.events.map((one) => (one.kind === kind && "text" in one ? one.text : "")).join("");
  return { ...answer, stdout: text("stdout"), stderr: text("stderr") };
}

const leftovers = () => [...host.files.locked, ...host.files.list(`${host.paths.run}-once`)];

beforeEach(() => {
  host = new TestHost();
  prints(...STARTED);
  serveFiles(host, { "F1/stdout": "", "F1/stderr": "" });
});

it("reports both outputs without the lines of Mesos, and how the task has ended", async () => {
  const stderr = `Marked '/' as rslave\n${LOG} Forked command at 9\n${LOG} Killed the following process trees:\n[ \n--- 9 sh\n]\nerr\n`;
  serveFiles(host, { "F1/stdout": "o\0ut\nno end", "F1/stderr": stderr });
  endsAfter(3, "TASK_FAILED", "  message: 'Command exited with status 7'");

  expect(await run()).toMatchObject({
    result: { kind: "ended", hasRun: true, state: "TASK_FAILED", message: "Command exited with status 7" },
    stdout: "o\0ut\nno end",
    stderr: "err\n",
  });
  expect([leftovers(), host.tornDown]).toEqual([[], []]);
});

it("cuts no character of a long output in two", async () => {
  const stdout = `x${"äöü€\n".repeat(30_000)}`;
  serveFiles(host, { "F1/stdout": stdout, "F1/stderr": "" });
  endsAfter(1);

  expect((await run()).stdout === stdout).toBe(true);
});

it("gives mesos-execute the settings for TLS, and a file that a restarted launcher leaves alone", async () => {
  host.files.put(
    `${host.paths.secrets}/tls.env`,
    '# TLS\nLIBPROCESS_SSL_ENABLED=true\n LIBPROCESS_SSL_CA_FILE = "/my ca.pem"\r\n',
  );
  endsAfter(1);
  await run();

  expect(execute.environment).toMatchObject({
    LIBPROCESS_SSL_ENABLED: "true",
    LIBPROCESS_SSL_CA_FILE: "/my ca.pem",
  });
  expect(execute.args.join(" ")).not.toMatch(/--checkpoint|--task=file:\/\/\/run\/cdktf-mesos\//);
});

it("waits for the lock on offers, and holds it and the definition only until the task is submitted", async () => {
  host.files.locked.add(offersLock(host.paths));
  host.clock.after(5, () => host.files.locked.clear());
  const seen: number[] = [];
  prints();
  host.clock.after(
    7,
    () => (seen.push(leftovers().length), STARTED.forEach(execute.to.line), seen.push(leftovers().length)),
  );
  endsAfter(9);
  await run();

  expect(seen).toEqual([2, 0]);
});

it.each([
  ["no master", [], "no leading Mesos master answers", []],
  ["no offer", [SUBSCRIBED], "no agent has capacity for 0.1 CPUs and 64 MiB", ["F1"]],
])("gives up if it finds %s, and leaves nothing", async (_, lines, message, tornDown) => {
  prints(...lines);

  await expect(run()).rejects.toThrow(message);
  expect([execute.isKilled, host.tornDown, leftovers()]).toEqual([true, tornDown, []]);
});

it.each([
  ["its client leaves", {}, 5, { kind: "cancelled" }],
  ["it reaches its time limit", { limitSec: 5 }, undefined, { hasRun: false, state: "TASK_RUNNING" }],
])("ends the task if %s", async (_, more, openSec, result) => {
  expect(await run({ definition: DEFINITION, ...more }, openSec)).toMatchObject({ result });
  expect([execute.isKilled, host.tornDown]).toEqual([true, ["F1"]]);
});

it.each([
  ["is cancelled", 5, undefined],
  ["is silent", 60, 60],
])("ends the task if the request %s", async (_, seconds, silenceSec) => {
  const stop = new AbortController();
  if (silenceSec === undefined) host.clock.after(seconds, () => stop.abort());
  const session = new Session("m", (_host, to) => channelTo(host, withoutLauncher(host), to));
  const asked = session.request("run-once", { definition: DEFINITION }, { signal: stop.signal, silenceSec });

  expect(await host.clock.until(asked)).toEqual({ kind: "cancelled" });
  expect([Math.floor(host.clock.elapsed()), host.tornDown]).toEqual([seconds, ["F1"]]);
});

it.each([
  ["waits for the last output while the agent is busy", 10, "out\n", []],
  ["warns if the agent never hands it over", 100, "", [expect.stringContaining("output may be missing")]],
])("%s", async (_, busySec, stdout, log) => {
  serveFiles(host, {});
  host.clock.after(busySec, () => serveFiles(host, { "F1/stdout": "out\n", "F1/stderr": "" }));
  endsAfter(1);

  expect(await run()).toMatchObject({ result: { state: "TASK_FINISHED" }, stdout, log });
});

it("says where a service's container is held, and nothing of its output", async () => {
  const resources = [
    ...DEFINITION.resources,
    { name: FORMAT_RESOURCE, type: "SCALAR", scalar: { value: 0.001 } } as const,
  ];
  host.install(definitionOf("web-1-20260101000000", {}, { resources }));
  host.state = masterState([], {
    slaves: [agentJson(1, { resources: { cpus: 1, mem: 1024, [FORMAT_RESOURCE]: 1 } })],
  });
  serveFiles(host, { "F1/stdout": "holder\n" });

  expect((await run({ service: SERVICE }, 5)).events).toEqual([
    { kind: "held", framework: "F1", agent: "10.0.1.1" },
  ]);
});

it("refuses a task whose id is a path", async () => {
  await expect(run({ definition: { task_id: { value: "../x" } } })).rejects.toThrow("needs an id");
  expect(leftovers()).toEqual([]);
});

it.each([
  [5, 5],
  [Infinity, 30],
])("suspend-starts, whose client leaves after %d seconds, has the lock for %d", async (openSec, seconds) => {
  let isLocked = false;
  host.clock.after(seconds - 1, () => (isLocked = host.files.locked.has(offersLock(host.paths))));

  expect((await host.request("suspend-starts", {}, { openSec })).events).toEqual(["suspended"]);
  expect([isLocked, Math.round(host.clock.elapsed()), leftovers()]).toEqual([true, seconds, []]);
});
