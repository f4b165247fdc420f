import { readdirSync } from "node:fs";
import { join } from "node:path";

import { Sandbox } from "./sandbox";

const [FIRST, SECOND] = ["web-1-20260101000000", "web-2-20260101000000"];

describe("pause-service", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.templateOfUnits();
    sandbox.command("systemctl", "");
    sandbox.command("sleep", "");
    sandbox.mesosRuns();
    for (const task of [FIRST, SECOND, "webs-1-20260101000000"]) {
      sandbox.write(`launcher/tasks/${task}.json`, "{}");
    }
    sandbox.write("launcher/tasks/web-1.wanted", `${FIRST} hash 20260101000000\n`);
  });

  afterEach(() => sandbox.remove());

  const pause = (...args: string[]) => sandbox.run(join(root, "bin/pause-service"), args);
  const ended = () => sandbox.calls("curl").filter((call) => call.at(-1)?.endsWith("/teardown") === true);

  it("stops and disables the units of the service alone, and keeps what is wanted of it", async () => {
    const before = readdirSync(join(root, "tasks"));

    expect(await pause("web")).toEqual({ code: 0, stdout: "", stderr: "" });

    const units = [FIRST, SECOND].map((task) => `mesos-task@${task}.service`);
    expect(sandbox.calls("systemctl")).toEqual([
      ["--quiet", "--no-reload", "disable", "--now", ...units],
      ["reset-failed", ...units],
    ]);
    expect(readdirSync(join(root, "tasks"))).toEqual(before);
    expect(ended()).toEqual([]);
  });

  it("ends what others run of it, and fails when that goes on", async () => {
    sandbox.mesosRuns({ id: FIRST, framework: "F-1" }, { id: "webs-1-20260101000000", framework: "F-2" });

    expect(await pause("web")).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/\npause-service: web still runs, in these frameworks: F-1\n$/),
    });
    expect(ended()[0]).toContain("frameworkId=F-1");
    expect(ended().flat()).not.toContain("frameworkId=F-2");
  });

  it("fails when no leading master answers that could tell, with its units stopped", async () => {
    sandbox.command("curl", "exit 7");

    expect(await pause("web")).toMatchObject({
      code: 1,
      stderr:
        "pause-service: web was stopped on this master, but no leading master answers, so it may still run elsewhere\n",
    });
    expect(sandbox.calls("systemctl")[0]).toContain("disable");
  });

  it("has nothing to stop where nothing is wanted of it", async () => {
    expect(await pause("other")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(sandbox.calls("systemctl")).toEqual([]);
  });

  it("says how it is used", async () => {
    expect(await pause()).toMatchObject({ code: 2, stderr: "usage: pause-service NAME\n" });
    expect((await pause("../x")).stderr).toContain("a task's name is a DNS label");
  });
});
