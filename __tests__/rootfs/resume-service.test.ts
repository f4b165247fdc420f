import { existsSync } from "node:fs";
import { join } from "node:path";

import { Sandbox } from "./sandbox";
import { Turns } from "./turns";

const TASKS = ["web-1-20260101000000", "web-1-20260201000000", "web-2-20260101000000"];
const unit = (task: string | undefined) => `mesos-task@${task}.service`;

describe("resume-service and restart-copy", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.command("systemctl", "");
    for (const task of [...TASKS, "webs-1-20260101000000"]) {
      sandbox.write(`launcher/tasks/${task}.json`, "{}");
      sandbox.write(`run/${task}/rest`, "9999999999 3\n");
    }
  });

  afterEach(() => sandbox.remove());

  const run = (script: string, ...args: string[]) => sandbox.run(join(root, "bin", script), args);
  const rests = (task: string | undefined) => existsSync(sandbox.path(`run/${task}/rest`));

  it("starts all units of a service for good, and at once also after failures", async () => {
    expect(await run("resume-service", "web")).toEqual({ code: 0, stdout: "", stderr: "" });

    expect(sandbox.calls("systemctl")).toEqual([
      ["--quiet", "--no-reload", "enable", "--now", ...TASKS.map(unit)],
    ]);
    expect(TASKS.map(rests)).toEqual([false, false, false]);
    expect(rests("webs-1-20260101000000")).toBe(true);
  });

  it("restarts the units of one copy alone", async () => {
    expect(await run("restart-copy", "web-1")).toEqual({ code: 0, stdout: "", stderr: "" });

    const units = TASKS.slice(0, 2).map(unit);
    expect(sandbox.calls("systemctl")).toEqual([
      ["--quiet", "--no-reload", "enable", ...units],
      ["restart", ...units],
    ]);
    expect(TASKS.map(rests)).toEqual([false, false, true]);
  });

  it.each([
    ["on the only launcher", "1", "10.0.0.5", true],
    ["on the leading master", "3", "10.0.0.4", true],
    ["not on another", "3", "10.0.0.5", false],
  ])("ends the copy if it has no mesos-execute, %s", async (_, launchers, address, ends) => {
    sandbox.write("launcher/etc/launchers", `${launchers}\n`);
    sandbox.write("facts.env", `NODE_ADDRESS="${address}"\n`);
    sandbox.mesosRuns(
      { id: "web-1-20260101000000", framework: "F-1", connected: false },
      { id: "web-2-20260101000000", framework: "F-2", connected: false },
    );

    expect(await run("restart-copy", "web-1")).toMatchObject({ code: 0 });

    const ended = sandbox.calls("curl").filter((call) => call.at(-1)?.endsWith("/teardown"));
    expect(ended.map((call) => call[call.indexOf("--data") + 1])).toEqual(ends ? ["frameworkId=F-1"] : []);
  });

  it.each([
    ["resume-service", "other"],
    ["restart-copy", "web-3"],
  ])("%s fails where nothing is wanted of it", async (script, name) => {
    expect(await run(script, name)).toEqual({
      code: 1,
      stdout: "",
      stderr: `${script}: ${name}: this master has no definition of it; deploy it\n`,
    });
  });

  it.each([
    ["resume-service", "web"],
    ["restart-copy", "web-1"],
    ["pause-service", "web"],
  ])("%s waits for another change of the service", async (script, name) => {
    sandbox.templateOfUnits();
    sandbox.mesosRuns();
    const turns = new Turns(sandbox);
    sandbox.command("systemctl", `[[ $* == *reset-failed* || $1 == restart ]] || { ${turns.last()}; }`);

    const both = await Promise.all([run("resume-service", "web"), run(script, name)]);

    expect(both.map(({ code }) => code)).toEqual([0, 0]);
    expect(turns.taken()).toEqual(["begin", "end", "begin", "end"]);
  });

  it.each([
    ["resume-service", "NAME"],
    ["restart-copy", "COPY"],
  ])("%s says how it is used", async (script, argument) => {
    expect(await run(script)).toMatchObject({ code: 2, stderr: `usage: ${script} ${argument}\n` });
  });
});
