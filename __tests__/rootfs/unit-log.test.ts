import { join } from "node:path";

import { Sandbox } from "./sandbox";

describe("unit-log", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.command("journalctl", "printf 'one\\ntwo\\n'");
  });

  afterEach(() => sandbox.remove());

  const log = (...args: string[]) => sandbox.run(join(root, "bin/unit-log"), args);

  function declare(task: string, decision?: string): void {
    sandbox.write(`launcher/tasks/${task}.json`, "{}");
    if (decision !== undefined) sandbox.write(`run/${task}/decision`, `${decision}\n`);
  }

  it("prints the journals of units that do not stand by, each line after its copy", async () => {
    declare("web-1-20260101000000", "go");
    declare("web-2-20260101000000", "standby 10.0.0.5 leads");
    declare("web-3-20260101000000");
    declare("webs-1-20260101000000", "go");

    expect(await log("web", "2")).toEqual({
      code: 0,
      stdout: ["web-1", "web-1", "web-3", "web-3"]
        .map((copy, index) => `${copy} unit   | ${index % 2 === 0 ? "one" : "two"}\n`)
        .join(""),
      stderr: "",
    });
    expect(sandbox.calls("journalctl")[0]?.join(" ")).toBe(
      "--unit mesos-task@web-1-20260101000000.service --lines 2 --output cat --no-pager --quiet",
    );
  });

  it("says how it is used", async () => {
    for (const args of [["web"], ["web", "x"], []]) {
      expect(await log(...args)).toMatchObject({ code: 2, stderr: "usage: unit-log NAME LINES\n" });
    }
  });
});
