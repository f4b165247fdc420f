import { whyMissing } from "./why-missing";
import { Sandbox } from "../../rootfs/sandbox";

describe("the report on a machine that is not an agent", () => {
  const address = "10.0.16.7";

  it("has its verdict and its newest journal line in the first 200 characters", async () => {
    const checks = [
      { name: "settings", outcome: "ok", detail: "agent of demo" },
      { name: "configure-node", outcome: "failed", detail: "no metadata ".repeat(50) },
    ];
    const run = async ([program]: readonly string[]) => ({
      code: 0,
      stdout: program === "journalctl" ? "older\nnewest\n" : JSON.stringify({ checks }),
      stderr: "",
    });

    expect((await whyMissing({ address, running: true, consoleLog: "", run })).slice(0, 200)).toMatch(
      /^10\.0\.16\.7: configure-node failed: no metadata .*; journal: newest \| older$/,
    );
  });

  it("has the end of its console if it is off", async () => {
    const sandbox = new Sandbox();
    const consoleLog = sandbox.write("console.log", "older\r\nnewest\r\n");
    const report = await whyMissing({ address, running: false, consoleLog, run: jest.fn() });
    sandbox.remove();

    expect(report).toBe("10.0.16.7 is off: newest | older");
  });
});
