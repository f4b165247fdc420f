import { NodeSandbox } from "./node-sandbox";

const JOURNAL = [
  "1766311200.123456 ip-10-0-1-7 keep-logs[71]: web-1 stdout | one: two",
  "1766311200.200000 ip-10-0-1-7 keep-logs[71]: web-1 stderr |   three",
  "1766311201.000000 ip-10-0-1-7 keep-logs[71]: webs-1 stdout | another service",
  "1766311202.000000 ip-10-0-1-7 keep-logs[71]: other-1 stdout | web-1 stdout | not its own",
  "1766311203.000000 ip-10-0-1-7 keep-logs[71]: web-12 stdout | ",
];

describe("kept-logs", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.command("journalctl", `cat <<'END'\n${JOURNAL.join("\n")}\nEND`);
  });

  afterEach(() => sandbox.remove());

  it("prints the lines of a service with their times", async () => {
    expect(await sandbox.node("kept-logs", "web", "1766311200", "1766311300")).toEqual({
      code: 0,
      stdout:
        "1766311200.123456 web-1 stdout | one: two\n" +
        "1766311200.200000 web-1 stderr |   three\n" +
        "1766311203.000000 web-12 stdout | \n",
      stderr: "",
    });
    expect(sandbox.calls("journalctl")[0]?.join(" ")).toBe(
      "--namespace=mesos-tasks --since @1766311200 --until @1766311300 --output short-unix --all --no-pager --quiet",
    );
  });

  it("prints its usage", async () => {
    for (const args of [["web"], ["web", "yesterday", "1"], ["web;", "0", "1"]]) {
      expect(await sandbox.node("kept-logs", ...args)).toMatchObject({
        code: 2,
        stderr: "usage: kept-logs SERVICE SINCE UNTIL\n",
      });
    }
  });
});
