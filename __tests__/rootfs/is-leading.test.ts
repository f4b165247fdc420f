import { join } from "node:path";

import { Sandbox } from "./sandbox";

describe("is-leading", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
  });
  afterEach(() => sandbox.remove());

  const run = () => sandbox.run(join(root, "bin/is-leading"), []);

  it("succeeds on the master that leads", async () => {
    sandbox.mesosRuns();

    expect(await run()).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("fails on another", async () => {
    sandbox.mesosRuns();
    sandbox.command("ip", "echo '192.0.2.1 via 10.0.0.1 dev ens5 src 10.0.0.5 uid 0 \\    cache'");

    expect(await run()).toEqual({ code: 1, stdout: "", stderr: "" });
  });

  it.each([
    ["10.0.0.4", 0],
    ["10.40.1.11", 1],
  ])("goes by the address that a node has noted: %s", async (address, code) => {
    sandbox.mesosRuns();
    sandbox.command("ip", "exit 1");
    sandbox.write("facts.env", `NODE_ADDRESS="${address}"\nNODE_ZONE="none"\n`);

    expect(await run()).toEqual({ code, stdout: "", stderr: "" });
  });

  it("fails while none leads", async () => {
    expect(await run()).toEqual({ code: 1, stdout: "", stderr: "" });
  });
});
