import { withoutExecutor } from "../../../cli/commands/logs/executor-lines";
import { mergeByTime } from "../../../cli/commands/logs/stored-lines";

describe("kept logs", () => {
  it("of several agents are sorted by time, and lines of one moment stay in their order", () => {
    const outputs = [
      "1766311200.100000 carts-1 stdout | one\n1766311202.000000 carts-1 stdout | four\n",
      "",
      "1766311200.200000 carts-2 stdout | two\n1766311200.200000 carts-2 stderr |   three\n",
    ];

    expect(mergeByTime(outputs)).toEqual([
      { time: 1766311200.1, replica: "carts-1", stream: "stdout", text: "one" },
      { time: 1766311200.2, replica: "carts-2", stream: "stdout", text: "two" },
      { time: 1766311200.2, replica: "carts-2", stream: "stderr", text: "  three" },
      { time: 1766311202, replica: "carts-1", stream: "stdout", text: "four" },
    ]);
  });

  it("omit the routine lines of Mesos, but keep its warnings and how a run ended", () => {
    const mesos = (text: string, level = "I") =>
      `web-1 stderr | ${level}20251221 10:00:00.485574     9 executor.cpp:740] ${text}`;
    const lines: [line: string, isKept: boolean][] = [
      ["web-1 stderr | Marked '/' as rslave", false],
      [mesos("Forked command at 12"), false],
      ["web-1 stderr | Changing root to /var/lib/mesos/agent/provisioner/rootfses/a5a3820a", false],
      ["web-1 stdout | Marked '/' as rslave", true],
      ["web-1 stderr | sh: 1: exec: send-mails: not found", true],
      [mesos("Received kill for task web-1 with grace period of 10secs"), true],
      [mesos("Sent SIGTERM to the following process trees:"), false],
      ["web-1 stderr | [", false],
      ["web-2 stderr | [", true],
      ["web-1 stderr | -+- 12 task-front", false],
      ["web-1 stderr | shutting down", true],
      ["web-1 stderr |  \\--- 13 sleep 9999", false],
      ["web-1 stderr | ]", false],
      ["web-1 stderr | ]", true],
      [mesos("Failed to connect", "W"), true],
      [mesos("Command exited with status 127 (pid: 12)"), true],
      [mesos("Shutting down"), false],
    ];
    const dated = (some: typeof lines) => mergeByTime(some.map(([line]) => `1766311200 ${line}`));

    expect(withoutExecutor(dated(lines))).toEqual(dated(lines.filter(([, isKept]) => isKept)));
  });
});
