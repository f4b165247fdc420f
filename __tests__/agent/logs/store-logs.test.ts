import { storeLogs, RETAINED_BYTES, SEARCH_SEC, ROUND_BYTES } from "../../../machines/agent/logs/store-logs";
import { MOST_WATCHES } from "../../../machines/agent/logs/output-finder";
import { Pauses } from "../../../machines/agent/logs/pauses";
import type { Sandboxes } from "../../../machines/agent/reports/ports";
import { ReportingAgent } from "../reports/reporting-agent";

const TOP = "/var/lib/mesos/agent/slaves";
const OFFSETS = "/var/lib/mesos/logs/read";
const CHECK = "I1221 10:00:00.123456    77 health_checker.cpp:123] HTTP health check for task 'web-1' passed";

const outputOf = (task: string, stream = "stdout", run = 1) =>
  `S0/frameworks/F1/executors/${task}/runs/C${run}/${stream}`;
const WEB = outputOf("web-1-20260101000000");

/** Texts have one character for each byte. */
class LoggingAgent extends ReportingAgent {
  public journal = "";
  public readonly outputs = new Map<string, { text: string; changedAt: number; freed: number }>();
  public readonly sandboxes: Sandboxes = {
    folders: (path) => this.disk.list(path),
    output: (path) => {
      const file = this.outputs.get(path);
      return file && { ...file, size: file.text.length, diskBytes: file.text.length - file.freed };
    },
    read: (path, from, length) =>
      Buffer.from(this.outputs.get(path)?.text.slice(from, from + length) ?? "", "latin1"),
    free: (path, freed) => void Object.assign(this.outputs.get(path) ?? {}, { freed }),
  };

  public print = async (lines: Buffer) => void (this.journal += lines.toString("latin1"));

  public append(output: string, text: string): void {
    const path = `${TOP}/${output}`;
    const old = this.outputs.get(path) ?? { text: "", freed: 0 };
    this.outputs.set(path, { ...old, text: old.text + text, changedAt: this.clock.now() });
    this.touch(path);
  }

  /** Returns the function that stops it. */
  public start(): () => Promise<void> {
    this.touch("/var/lib/mesos/logs");
    const pauses = new Pauses(this.clock);
    const running = storeLogs(this, pauses);
    return () => (pauses.stop(), running);
  }

  /** The lines that have reached the journal since the last call, after some seconds. */
  public async kept(seconds = 1): Promise<string[]> {
    await this.clock.pass(seconds);
    const lines = this.journal.split("\n").slice(0, -1);
    this.journal = "";
    return lines;
  }
}

describe("the keeper of logs", () => {
  let agent: LoggingAgent;

  beforeEach(() => (agent = new LoggingAgent()));

  it("prints each line once, after its replica, also when it restarts", async () => {
    agent.append(WEB, "one\n\n");
    const stop = agent.start();
    expect(await agent.kept()).toEqual(["web-1 stdout | one", "web-1 stdout | "]);
    expect(agent.disk.read(OFFSETS)).toBe(`5 ${WEB}\n`);
    agent.append(WEB, "two\n");
    await stop();
    expect(await agent.kept()).toEqual(["web-1 stdout | two"]);
    agent.append(WEB, "three\n");
    agent.start();

    expect(await agent.kept(100)).toEqual(["web-1 stdout | three"]);
  });

  it("continues at saved offsets, and forgets damaged ones and those of removed sandboxes", async () => {
    agent.disk.put(OFFSETS, `9 ${outputOf("gone")}\nrubbish\n4 ${WEB}\n`);
    agent.append(WEB, "one\ntwo\n");
    agent.start();

    expect(await agent.kept()).toEqual(["web-1 stdout | two"]);
    expect(agent.disk.read(OFFSETS)).toBe(`8 ${WEB}\n`);
  });

  it.each(["has watches", "has no watch left"])(
    "finds new sandboxes within a second if Linux %s",
    async (linux) => {
      if (linux !== "has watches")
        agent.watch = () => {
          throw new Error("ENOSPC");
        };
      agent.start();
      for (const task of ["first", "second", "first"]) {
        await agent.kept(5);
        agent.append(outputOf(task), "here\n");
        expect(await agent.kept()).toEqual([`${task} stdout | here`]);
      }
    },
  );

  it("leaves out health checks, and keeps the executor's lines and all bytes but zeros", async () => {
    const [process, executor] = ["checker_process", "executor"].map((file) =>
      CHECK.replace("health_checker", file),
    );
    agent.append(outputOf("a $&", "stderr"), `${CHECK}\noh${process}\n${executor}\n\xff\0$&\r\n`);
    agent.start();

    expect(await agent.kept()).toEqual(["oh", executor, "\xff $&\r"].map((line) => `a___ stderr | ${line}`));
  });

  it("waits for the end of a line, but not for ever", async () => {
    agent.append(WEB, "half");
    agent.start();
    expect(await agent.kept()).toEqual([]);
    agent.append(WEB, " and half\nthe last");

    expect(await agent.kept()).toEqual(["web-1 stdout | half and half"]);
    expect(await agent.kept()).toEqual(["web-1 stdout | the last"]);
  });

  it("begins again when a task has emptied its file", async () => {
    agent.append(WEB, "a long line\n");
    agent.start();
    await agent.kept();
    agent.outputs.clear();
    agent.append(WEB, "new\n");

    expect(await agent.kept()).toEqual(["web-1 stdout | new"]);
  });

  it("reads a long file in turns with the others, to its end", async () => {
    agent.append(outputOf("a"), `${"x".repeat(2 * ROUND_BYTES)}end\n`);
    agent.append(outputOf("b"), "short\n");
    agent.start();

    expect((await agent.kept()).map((line) => line.replace(/x+/, ({ length }) => `${length}`))).toEqual([
      `a stdout | ${ROUND_BYTES}`,
      "b stdout | short",
      `a stdout | ${ROUND_BYTES}`,
      "a stdout | end",
    ]);
  });

  it("reports how much is missing when a task writes too fast, and frees the disk", async () => {
    agent.append(WEB, `${"x".repeat(RETAINED_BYTES / 64 - 1)}\n`.repeat(3 * 64));
    agent.start();
    const [first, ...others] = await agent.kept(0);

    expect(first).toBe(
      `web-1 stdout | (${2 * RETAINED_BYTES} bytes are missing here: they were written faster than they could be kept)`,
    );
    expect(others.length).toBe(64);
    expect(agent.sandboxes.output(`${TOP}/${WEB}`)?.diskBytes).toBe(RETAINED_BYTES);
  });

  it("continues without repeating lines while the disk is full", async () => {
    agent.disk.write = () => {
      throw new Error("ENOSPC");
    };
    agent.start();
    for (const word of ["one", "two"]) {
      agent.append(WEB, `${word}\n`);
      expect(await agent.kept()).toEqual([`web-1 stdout | ${word}`]);
    }
    expect(agent.logged).toEqual(["cannot save how far it has read: ENOSPC"]);
  });

  it("looks at no file while none changes, and reads a busy one once a second", async () => {
    agent.append(WEB, "one\n");
    agent.start();
    await agent.kept();
    const [output, read] = [jest.spyOn(agent.sandboxes, "output"), jest.spyOn(agent.sandboxes, "read")];
    await agent.kept(20);
    expect(output).not.toHaveBeenCalled();

    for (let line = 0; line < 16; line++) {
      agent.append(WEB, "more\n");
      await agent.kept(0.125);
    }
    expect(read).toHaveBeenCalledTimes(3);
  });

  it("limits its watches, and still finds a task that has long been quiet", async () => {
    agent.append(WEB, "");
    await agent.kept();
    for (let run = 0; run < MOST_WATCHES; run++) agent.append(outputOf("job", "stdout", run), "");
    agent.start();
    await agent.kept();
    agent.append(WEB, "back\n");
    expect(await agent.kept(SEARCH_SEC)).toEqual(["web-1 stdout | back"]);
    agent.append(WEB, "watched\n");

    expect(await agent.kept()).toEqual(["web-1 stdout | watched"]);
    expect(agent.watchers.size).toBe(MOST_WATCHES);
  });
});
