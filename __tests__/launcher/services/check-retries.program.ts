/** Runs the command that Mesos gets for the check of a Compose service. */
import { rmSync } from "node:fs";
import { Sandbox } from "../../rootfs/sandbox";
import { launchedCheck } from "../support/launched-check";

const RETRIED = { retries: 3 };
const ROUTED = { retries: 1, routes: "5 80" };

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.write("pid", "1");
});
afterEach(() => sandbox.remove());

function check(words: string[], timeoutSec = 60, task = RETRIED, graceSec = 60): ReturnType<Sandbox["run"]> {
  const { command } = launchedCheck(words, task, {
    timeout_seconds: timeoutSec,
    grace_period_seconds: graceSec,
  });
  const args = command.arguments.map((word) => (word.startsWith("/run/") ? sandbox.path(".") : word));
  return sandbox.run(sandbox.write("run", 'exec "$@"'), [command.value, ...args.slice(1)]);
}

/** A command that fails at its first call, succeeds at the second, and so on. */
const alternating = (): string[] => ["sh", "-c", 'rm "$0" || ! touch "$0"', sandbox.path("tried")];

it("a task is healthy from its first success until three failures in a row", async () => {
  const reported = [];
  for (const code of [7, 0, 7, 7, 0, 7, 7, 7, 7, 0])
    reported.push((await check(["sh", "-c", `exit ${code}`])).code);

  expect(reported).toEqual([7, 0, 0, 0, 0, 0, 0, 7, 7, 0]);
});

it("a check that hangs is one failure", async () => {
  await check(["true"]);

  expect(await check(["sleep", "600"], 1)).toMatchObject({
    code: 0,
    stderr: "health check: no result within 1 s\n",
  });
});

it("only the first check tries again, and it logs no early failure", async () => {
  expect(await check(alternating(), 60, ROUTED)).toMatchObject({ code: 0, stderr: "" });
  expect((await check(alternating(), 60, ROUTED)).code).toBe(1);
});

it("the first check gives up with the last result, and later ones try once", async () => {
  expect(await check(["sh", "-c", "echo no >&2; exit 7"], 60, ROUTED, 3)).toMatchObject({
    code: 7,
    stderr: "no\n",
  });
  expect((await check(alternating(), 60, ROUTED)).code).toBe(1);
});

it("a task that has not started is not healthy", async () => {
  rmSync(sandbox.path("pid"));

  expect((await check(["true"])).code).toBe(1);
});

it.each([
  ["check-port", {}, 60, 0, 77],
  ["check-port", {}, 4, 0, 69],
  ["check-port", {}, 2, 2, 60],
  ["check-task", ROUTED, 60, 0, 77],
  ["check-task", RETRIED, 60, 2, 65],
  ["check-task", { ...RETRIED, routes: "0 0,tcp/5432" }, 60, 2, 65],
  ["check-task", { routes: "5 80" }, 60, 2, 60],
])(
  "%s with %j and a grace period of %i s begins after %i s, and may take %i s",
  (kind, task, grace, delay, limit) => {
    expect(launchedCheck(["wrapper", kind], task, { grace_period_seconds: grace })).toMatchObject({
      delay_seconds: delay,
      timeout_seconds: limit,
    });
  },
);
