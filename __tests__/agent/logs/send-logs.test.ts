import { READ_BYTES } from "../../../machines/agent/logs/journal-entries";
import { Pauses } from "../../../machines/agent/logs/pauses";
import { sendLogs } from "../../../machines/agent/logs/send-logs";
import { LOGIN } from "../../support/aws-api";
import { ReportingAgent } from "../reports/reporting-agent";
import { CloudWatchLogs } from "./cloudwatch-logs";

const CURSOR = "/var/lib/mesos/sent-logs/cursor";
const GROUP = "demo-task-logs";

const COLOURED = '\u001b[32mgreen\u001b[0m\t"C:\\new" ';

describe("the sender of logs", () => {
  let agent: ReportingAgent;
  let logs: CloudWatchLogs;
  let journal: string[];
  /** Resolves with its log. */
  let stop: () => Promise<string>;

  beforeEach(() => {
    [agent, logs, journal] = [new ReportingAgent(), new CloudWatchLogs(GROUP), []];
    agent.settings.TASK_LOG_GROUP = GROUP;
    agent.answer = (action, body) => logs.answer(action, body);
    agent.disk.put("/etc/machine-id", "abc\n");
    agent.touch("/var/lib/mesos/sent-logs");
    agent.processes.run = jest.fn(async (_, args) => {
      const after = Number(/^--after-cursor=s=abc;i=(\d+)$/.exec(args.at(-1) ?? "")?.[1] ?? 0);
      const stdout = Buffer.from(journal.slice(after).join("")).toString("utf8", 0, READ_BYTES);
      return { code: 0, stdout, stderr: "" };
    });
  });

  /** Writes an entry into the journal, at a time in milliseconds since 1970. */
  function write(text: string, time = 1_766_311_200_000 + journal.length): void {
    const [date, clock] = new Date(time).toISOString().split(/[TZ]/);
    journal.push(`Sun ${date} ${clock}456 UTC [s=abc;i=${journal.length + 1}]\n    MESSAGE=${text}\n`);
    agent.touch("/var/log/journal/abc.mesos-tasks/system.journal");
  }

  function start(): void {
    const pauses = new Pauses(agent.clock);
    const running = sendLogs(agent, pauses);
    stop = async () => {
      pauses.stop();
      await running;
      return agent.logged.map((line) => `${line}\n`).join("");
    };
  }

  async function allSent(withinSec = 5): Promise<void> {
    await agent.clock.pass(withinSec);
    expect(agent.disk.read(CURSOR)).toBe(`s=abc;i=${journal.length}\n`);
  }

  it("sends each line with its time to the stream of its replica, once, also when it starts again", async () => {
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

  it("asks AWS nothing while no task writes, and reads the journal only once a minute", async () => {
    write("Journal started");
    start();
    await allSent(599);

    expect(agent.requests).toEqual([]);
    expect(agent.processes.run).toHaveBeenCalledTimes(10);
  });

  it("logs once why it cannot read the journal", async () => {
    agent.processes.run = async () => ({ code: 0, stdout: "", stderr: "Failed to open files\n" });
    start();
    await agent.clock.pass(60);

    expect(await stop()).toBe("Failed to open files\n");
  });

  it("logs that CloudWatch has dropped lines", async () => {
    agent.answer = () => ({ rejectedLogEventsInfo: { tooOldLogEventEndIndex: 1 } });
    write("web-1 stdout | one");
    start();
    await allSent();

    expect(await stop()).toMatch(/dropped.*\{"tooOldLogEventEndIndex":1\}/);
  });

  it("keeps to the limits of a batch, whatever tasks write", async () => {
    for (let line = 0; line < 10_500; line++) write(`many-1 stdout | ${line}`);
    write(`long-1 stdout | ${"€😀".repeat(70_000)}`);
    for (let line = 0; line < 6; line++) write(`long-1 stdout | ${"x".repeat(200_000)}`);
    write("long-1 stdout | two days later", 1_766_484_000_000);
    start();
    await allSent();
    expect(await stop()).toBe("");

    expect(logs.messages("many/1")).toEqual(Array.from({ length: 10_500 }, (_, line) => String(line)));
    expect(logs.messages("long/1").join("")).toBe(
      `${"€😀".repeat(70_000)}${"x".repeat(1_200_000)}two days later`,
    );
  });

  it("waits longer and longer while CloudWatch refuses, says why, and then sends everything", async () => {
    const denied = { __type: "AccessDeniedException", message: "role is not authorized" };
    logs.errors = [denied, denied, denied, { __type: "ThrottlingException", message: "Rate exceeded" }];
    write("web-1 stdout | one");
    start();
    await agent.clock.pass(1 + 2 + 4 + 7);
    expect(agent.requests).toHaveLength(4);
    await allSent(1);

    expect(logs.messages("web/1")).toEqual(["one"]);
    expect(agent.logged).toEqual([
      "waiting: AccessDeniedException: role is not authorized",
      "waiting: ThrottlingException: Rate exceeded",
      "sending again",
    ]);
  });

  it("waits for a log group and for credentials", async () => {
    const { metadata } = agent;
    logs.group = "other";
    agent.metadata = {};
    write("web-1 stdout | one");
    start();
    await agent.clock.pass(2);
    agent.metadata = metadata;
    await agent.clock.pass(2);
    logs.group = GROUP;
    await allSent();
    const said = await stop();

    expect(said).toContain("waiting: the metadata service has no credentials of a role\n");
    expect(said).toContain("waiting: ResourceNotFoundException: The specified log group does not exist.\n");
    expect(logs.messages("web/1")).toEqual(["one"]);
  });

  it("drops a batch that CloudWatch will never accept, and logs that", async () => {
    logs.errors = [{ __type: "InvalidParameterException", message: "bad" }];
    write("web-1 stdout | one");
    write("web-2 stdout | two");
    start();
    await allSent();

    expect(await stop()).toMatch(/refused a batch of 1 .*InvalidParameterException: bad/);
    expect(logs.batches).toEqual(["web/2"]);
  });

  it("has no credentials in its log", async () => {
    logs.errors = [{ __type: "InvalidSignatureException", message: `no\n\nPOST\n${LOGIN.Token}` }];
    write("web-1 stdout | one");
    start();
    await allSent();
    const all = await stop();

    expect(all).toContain("InvalidSignatureException");
    for (const secret of Object.values(LOGIN)) expect(all).not.toContain(secret);
  });

  it("sends the last lines before it ends, and none again after the next start", async () => {
    write("web-1 stdout | one");
    start();
    await allSent();
    write("web-1 stdout | two");
    write("web-2 stdout | last");
    await stop();
    expect(logs.messages("web/2")).toEqual(["last"]);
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
    await agent.clock.pass(2);
    expect(await stop()).toContain("waiting: ResourceNotFoundException");
    logs.group = group;
    start();
    await allSent();
    await stop();

    expect(logs.messages("web/1")).toEqual(["one"]);
  });

  it("does not resend lines endlessly when it cannot save its position", async () => {
    agent.disk.sync = () => {
      throw new Error("no space");
    };
    write("web-1 stdout | one");
    start();
    await agent.clock.pass(2);

    expect(await stop()).toContain("waiting: no space\n");
    expect(logs.batches).toEqual([]);
  });
});
