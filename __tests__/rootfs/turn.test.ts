import { Sandbox, shipped } from "./sandbox";

const STAGES: Readonly<Record<string, string>> = { d: "done", b: "begun", m: "missing", s: "serving" };

describe("the copies that an update may change", () => {
  const sandbox = new Sandbox();
  afterAll(() => sandbox.remove());

  it.each<[string, string, number[]]>([
    ["the first one", "sss", [1]],
    ["none while one has begun", "dbs", []],
    ["the next one", "dss", [2]],
    ["a missing one before those that serve", "ssm", [3]],
    ["no missing one while a version is tried", "bsm", []],
    ["one of many until the version has worked", "s".repeat(30), [1]],
    ["then a tenth", `ddb${"s".repeat(27)}`, [4, 5]],
    ["one of ten", `d${"s".repeat(9)}`, [2]],
    ["two of eleven", `d${"s".repeat(10)}`, [2, 3]],
  ])("are %s", async (_, letters, expected) => {
    const stages = [...letters].map((letter, index) => `web-${index + 1} ${STAGES[letter]}\n`);
    const script = sandbox.write(
      "script",
      `set -euo pipefail
      source '${shipped("mesos/launcher/lib/turn.sh")}'
      while read -r copy stage; do
        if [[ $stage == [ms]* && -z $(turn_awaited "$copy" <"$1") ]]; then echo "\${copy#web-}"; fi
      done <"$1"`,
    );

    const { stdout, stderr } = await sandbox.run(script, [sandbox.write("stages", stages.join(""))]);

    expect([stdout.split("\n").filter(Boolean).map(Number), stderr]).toEqual([expected, ""]);
  });
});
