import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { responsesIn, keepStateCall, REFUSED } from "../../../../client/cluster/state-copy/keep-state";

const root = fs.mkdtempSync(path.join(os.tmpdir(), "keep-state-"));

afterAll(() => fs.rmSync(root, { recursive: true }));

function run(...args: string[]) {
  const { input } = keepStateCall("demo", args);
  const env = { ...process.env, KEEP_STATE_ROOT: root };
  return spawnSync("bash", ["-s", "--", "demo", ...args], { input, env, encoding: "utf8" });
}

test("a refusal has the holder's name as it was given, without control characters", () => {
  for (const folder of ["root", "run"]) fs.mkdirSync(path.join(root, folder));
  run("lock", "one", 'CORP\\zoë "&"\u001b[1m');

  const { status, stdout } = run("lock", "two", "other");

  expect(status).toBe(REFUSED);
  expect(responsesIn(stdout)).toMatchObject([{ kind: "locked", token: "one", who: 'CORP\\zoë "&" [1m' }]);
});

test("an answer that was cut off is skipped", () => {
  expect(responsesIn('{"kind":"node"}\n{"kind":"joi')).toEqual([{ kind: "node" }]);
});

test("a host that is still blank reports the unfinished recoveries", () => {
  for (const folder of ["root", "run", "var/lib/cdktf-mesos"])
    fs.mkdirSync(path.join(root, folder), { recursive: true });
  for (const file of ["recovering", "recovering-pr-5"])
    fs.writeFileSync(path.join(root, "var/lib/cdktf-mesos", file), "");

  expect(responsesIn(run("lock", "one", "me", "report").stdout)).toEqual([
    { kind: "recovering", environment: "" },
    { kind: "recovering", environment: "pr-5" },
  ]);
});
