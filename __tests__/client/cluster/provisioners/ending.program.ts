import { spawnSync } from "node:child_process";
import { AGAIN, endingOf } from "../../../../client/cluster/provisioners/ending";
import { INSTEAD } from "../../../../lib/contracts/condition-marks";
import { EVENTS_VARIABLE } from "../../../../machines/protocol/provisioner-events";
import { localProvisioner } from "../../../../lib/ssh/provisioner";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";
import { testStack } from "../../../support/stacks";
import { provisionerBundle } from "./support";

const home = temporaryDirectory();
afterAll(home.remove);

test("a service that has failed ends with the cause, what runs now, and the commands", () => {
  const failure = { service: "web", reason: "web-1 is not running", details: ["Error: no database"] };

  expect(endingOf([{ failure }, { rollsBack: true }, { aftermath: "the previous version runs" }])).toEqual([
    ...["", "web has failed: web-1 is not running", "  Error: no database", "  the previous version runs"],
    ...["", "Next:", "  npx cdktf-mesos logs web --since 30m", "  npx cdktf-mesos events web"],
    ...["  npx cdktf-mesos status", `  ${AGAIN}`],
  ]);
});

test("a job that has failed ends with the command for its output", () => {
  expect(endingOf([{ failure: { job: "migrate" } }])).toContain("  npx cdktf-mesos logs migrate");
});

test("a refusal that ends with another command gets no more lines", () => {
  expect(endingOf([], `run this instead:\n  ${INSTEAD.moveData}`)).toEqual([]);
});

test("a provisioner has a short command, and prints the ending unless our command runs it", () => {
  const input = { file: "/missing/key", others: [] };
  const {
    interpreter = [],
    command,
    environment,
  } = localProvisioner(testStack(), "check-private-key", input);
  const [shell = "", ...args] = [...interpreter.slice(0, -1), provisionerBundle(), command];
  const run = (more = {}) =>
    spawnSync(shell, args, {
      env: { PATH: process.env.PATH, HOME: home.directory, ...environment, ...more },
      encoding: "utf8",
    });

  const [plain, ours] = [run(), run({ [EVENTS_VARIABLE]: "json" })];

  expect(command).toBe("check-private-key");
  expect([plain.status, ours.status, ours.stderr]).toEqual([1, 1, expect.stringContaining("/missing/key")]);
  expect(plain.stderr).toBe(`${ours.stderr}\nNext:\n  ${AGAIN}\n`);
});
