import { appendFileSync, existsSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";

import { CURL, curlConfig, LOGIN } from "../support/aws-api";
import { CloudWatchLogs } from "../support/cloudwatch-logs";
import { NodeSandbox } from "./node-sandbox";
import { eventually, type Running } from "./sandbox";

const SCRIPT = "opt/cdktf-mesos/bin/send-logs";
const CURSOR = "var/lib/mesos/sent-logs/cursor";
const GROUP = "demo-task-logs";

const COLOURED = '\u001b[32mgreen\u001b[0m\t"C:\\new" ';

/** Bytes that are read at once in these tests. */
const MOST = 1_500_000;

/** Prints entries as journalctl does: all of them, or those after a cursor. */
const JOURNALCTL = (journal: string) => `
for option; do
  if [[ $option == --after-cursor=* ]]; then after=\${option#*=}; fi
done
if [[ -z \${after:-} ]]; then exec cat '${journal}'; fi
sed "0,/\\[$after\\]$/d" '${journal}' | sed 1d`;

async function listen(): Promise<Server> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return server;
}

describe("send-logs", () => {
  let sandbox: NodeSandbox;
  let logs: CloudWatchLogs;
  let listeners: [Server, Server];
  let running: Running;
  let journal: string;
  let entries = 0;

  beforeEach(async () => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings({ TASK_LOG_GROUP: GROUP });
    journal = sandbox.write("journal", "");
    sandbox.write("run/mesos-cloudwatch/lines", "");
    sandbox.write("var/lib/mesos/sent-logs/.keep", "");
    sandbox.command("journalctl", JOURNALCTL(journal));
    sandbox.command("sleep", "PATH=${PATH#*:} exec sleep 0.1");
    sandbox.command("curl", CURL);
    sandbox.write(
      SCRIPT,
      sandbox.read(SCRIPT).replace(/^readonly MOST=.*$/m, `readonly MOST=${MOST}`),
      0o755,
    );
    logs = new CloudWatchLogs(sandbox.directory, GROUP);
    listeners = [await listen(), await listen()];
    logs.serve(...listeners);
    sandbox.write(".curlrc", curlConfig(...listeners, sandbox.write("ca.pem", logs.authority)));
  });

  afterEach(() => {
    for (const listener of listeners) listener.close();
    sandbox.remove();
  });

  /** Writes an entry into the journal, at a time in milliseconds since 1970. */
  function write(text: string, time = 1_766_311_200_000 + entries): void {
    const [date, clock] = new Date(time).toISOString().split(/[TZ]/);
    const cursor = `s=abc;i=${(++entries).toString(16)};b=def;m=1;t=2;x=3`;
    appendFileSync(journal, `Sun ${date} ${clock}456 UTC [${cursor}]\n    MESSAGE=${text}\n`);
  }

  const start = () => (running = sandbox.start(sandbox.path(SCRIPT), []));

  async function stop(): Promise<string> {
    process.kill(running.pid, "SIGTERM");
    return (await running.ended).stderr;
  }

  /** Waits until the last entry of the journal was sent. */
  const allSent = () =>
    eventually(
      () => existsSync(sandbox.path(CURSOR)) && sandbox.read(CURSOR).includes(`;i=${entries.toString(16)};`),
    );

  it("sends each line with its time to the stream of its copy, once, also when it starts again", async () => {
    write("Journal started");
    write("carts-1 stdout | one | two", 1_766_311_200_123);
    write("carts-db-1 stderr |   drei €");
    write('carts-1 stderr | \u001b[32mgreen\u001b[0m\t"C:\\new"\u0007');
    write("by-hand stdout | ");
    start();
    await allSent();
    write("carts-1 stdout | later");
    await allSent();
    expect(await stop()).toBe("");
    write("carts-2 stdout | while it was off");
    start();
    await allSent();
    await stop();

    expect(logs.streams["carts/1"]?.[0]).toEqual({
      timestamp: 1_766_311_200_003,
      message: COLOURED,
    });
    expect(Object.keys(logs.streams).sort()).toEqual(["by-hand", "carts-db/1", "carts/1", "carts/2"]);
    expect(logs.messages("carts/1")).toEqual([COLOURED, "one | two", "later"]);
    expect(logs.messages("carts-db/1")).toEqual(["  drei €"]);
    expect(logs.messages("by-hand")).toEqual([" "]);
    expect(logs.messages("carts/2")).toEqual(["while it was off"]);
  });

  it("sends nothing for an empty file, which the split of Ubuntu 26.04 makes if no task has written", async () => {
    sandbox.command("split", 'cat >"${*: -1}aaaa"');
    write("Journal started");
    start();
    await allSent();

    expect(await stop()).toBe("");
    expect(sandbox.calls("split")).toHaveLength(1);
    expect(sandbox.calls("curl")).toEqual([]);
  });

  it("keeps to the limits of a batch, whatever tasks write", async () => {
    for (let line = 0; line < 10_500; line++) write(`many-1 stdout | ${line}`);
    write(`long-1 stdout | ${"€".repeat(170_000)}`);
    for (let line = 0; line < 6; line++) write(`long-1 stdout | ${"x".repeat(200_000)}`);
    write("long-1 stdout | two days later", 1_766_484_000_000);
    start();
    await eventually(() => logs.messages("many/1").length > 0);
    await eventually(() => logs.messages("long/1").length > 0);
    await allSent();
    expect(await stop()).toBe("");

    expect(logs.messages("many/1")).toEqual(Array.from({ length: 10_500 }, (_, line) => String(line)));
    expect(logs.messages("long/1").join("")).toBe(
      `${"€".repeat(170_000)}${"x".repeat(1_200_000)}two days later`,
    );
  });

  it("waits longer and longer while CloudWatch refuses, says why, and then sends everything", async () => {
    const denied = { __type: "AccessDeniedException", message: "role is not authorized" };
    logs.errors = [denied, denied, denied, { __type: "ThrottlingException", message: "Rate exceeded" }];
    write("web-1 stdout | one");
    start();
    await allSent();
    const said = await stop();

    expect(logs.messages("web/1")).toEqual(["one"]);
    expect(sandbox.calls("sleep").slice(0, 4)).toEqual([["1"], ["2"], ["4"], ["8"]]);
    expect(said.match(/^send-logs: .*/gm)).toEqual([
      "send-logs: waiting: AccessDeniedException: role is not authorized",
      "send-logs: waiting: ThrottlingException: Rate exceeded",
      "send-logs: sending again",
    ]);
  });

  it("waits for a log group and for credentials", async () => {
    const { metadata } = logs;
    logs.group = "other";
    logs.metadata = {};
    write("web-1 stdout | one");
    start();
    await eventually(() => sandbox.calls("sleep").length > 1);
    logs.metadata = metadata;
    await eventually(() => sandbox.calls("sleep").length > 4);
    logs.group = GROUP;
    await allSent();
    const said = await stop();

    expect(said).toContain("send-logs: waiting: the metadata service has no credentials of a role\n");
    expect(said).toContain("waiting: ResourceNotFoundException: The specified log group does not exist.\n");
    expect(logs.messages("web/1")).toEqual(["one"]);
  });

  it("leaves out a batch that CloudWatch will never take, and says so", async () => {
    logs.errors = [{ __type: "InvalidParameterException", message: "bad" }];
    write("web-1 stdout | one");
    write("web-2 stdout | two");
    start();
    await allSent();

    expect(await stop()).toBe(
      "send-logs: CloudWatch has refused a batch of 1 lines, which is left out: InvalidParameterException: bad\n",
    );
    expect(logs.batches).toEqual(["web/2"]);
  });

  it("has no credentials in an argument or in its log", async () => {
    logs.errors = [{ __type: "InvalidSignatureException", message: `no\n\nPOST\n${LOGIN.Token}` }];
    write("web-1 stdout | one");
    start();
    await allSent();
    const all = [await stop(), ...sandbox.calls("curl").flat()].join("\n");

    expect(all).toContain("InvalidSignatureException");
    for (const secret of Object.values(LOGIN)) expect(all).not.toContain(secret);
  });

  it("sends the last lines before it ends, and none again after the next start", async () => {
    write("web-1 stdout | one");
    start();
    await eventually(() => logs.messages("web/1").length === 1);
    write("web-1 stdout | two");
    write("web-2 stdout | last");
    await stop();
    start();
    write("web-2 stdout | next");
    await allSent();
    await stop();

    expect(logs.messages("web/1")).toEqual(["one", "two"]);
    expect(logs.messages("web/2")).toEqual(["last", "next"]);
  });

  it("ends although CloudWatch does not answer, and sends the lines later", async () => {
    const { group } = logs;
    logs.group = "other";
    write("web-1 stdout | one");
    start();
    await eventually(() => sandbox.calls("sleep").length > 0);
    expect(await stop()).toContain("waiting: ResourceNotFoundException");
    logs.group = group;
    start();
    await allSent();
    await stop();

    expect(logs.messages("web/1")).toEqual(["one"]);
  });

  it("sends nothing again and again when it cannot note how far it is", async () => {
    writeFileSync(sandbox.path("bin/sync"), "#!/bin/sh\necho no space; exit 1\n", { mode: 0o755 });
    write("web-1 stdout | one");
    start();
    await eventually(() => sandbox.calls("sleep").length > 3);

    expect(await stop()).toContain("send-logs: waiting: no space\n");
    expect(logs.batches).toEqual([]);
  });
});
