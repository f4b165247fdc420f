import { withoutExecutor } from "../../../cli/commands/logs/executor-lines";
import { mergeByTime } from "../../../cli/commands/logs/search-by-time";
import { localTime } from "../../../client/terminal/past-time";

describe("kept logs", () => {
  it("of several agents are sorted by time, and lines of one moment stay in their order", () => {
    const outputs = [
      "1766311200.100000 carts-1 stdout | one\n1766311202.000000 carts-1 stdout | four\n",
      "",
      "1766311200.200000 carts-2 stdout | two\n1766311200.200000 carts-2 stderr |   three\n",
    ];

    expect(mergeByTime(outputs)).toEqual([
      `${localTime(1766311200)} carts-1 stdout | one`,
      `${localTime(1766311200)} carts-2 stdout | two`,
      `${localTime(1766311200)} carts-2 stderr |   three`,
      `${localTime(1766311202)} carts-1 stdout | four`,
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
    const dated = (some: typeof lines) => some.map(([line]) => `2025-12-21T10:00:00 ${line}`);

    expect(withoutExecutor(dated(lines))).toEqual(dated(lines.filter(([, isKept]) => isKept)));
  });
});
