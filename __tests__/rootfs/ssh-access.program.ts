import { join } from "node:path";
import { Sandbox } from "./sandbox";

const SCRIPT = join(__dirname, "../../examples/github-actions/bin/ssh-access");

describe("ssh-access of the example for GitHub Actions", () => {
  let sandbox: Sandbox;

  beforeEach(() => (sandbox = new Sandbox()));
  afterEach(() => sandbox.remove());

  test.each([
    ["open", "sg-1 sg-2", "203.0.113.7", 0, ["revoke", "revoke", "authorize", "authorize"]],
    ["close", "sg-1 sg-2", "203.0.113.7", 0, ["revoke", "revoke"]],
    ["open", "sg-1 sg-2", "0.0.0.0/0", 1, ["revoke", "revoke"]],
    ["open", "sg-1 sg-2 sg-3 sg-4", "203.0.113.7", 1, []],
  ])("%s with the groups %s at %s exits with %d after %j", async (action, groups, address, code, changes) => {
    sandbox.command("curl", `echo ${address}`);
    sandbox.command(
      "aws",
      `case $2 in describe-security-groups) echo ${groups} ;; describe-*) echo sgr-left ;; esac`,
    );

    expect((await sandbox.run(SCRIPT, [action, "notes"], {})).code).toBe(code);
    const calls = sandbox.calls("aws").map(String);
    expect(
      calls.flatMap(
        (call) => /revoke(?=.*sgr-left)|authorize(?=.*ToPort=22,.*203.0.113.7\/32)/.exec(call) ?? [],
      ),
    ).toEqual(changes);
  });
});
