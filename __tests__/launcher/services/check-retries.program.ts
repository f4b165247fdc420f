/** Runs the command that Mesos gets for a check with `retries`. */
import { readFileSync } from "node:fs";
import { RETRIES_LABEL } from "../../../launcher/model/definition";
import { withRetries } from "../../../launcher/services/check-retries";
import { Sandbox, shipped } from "../../rootfs/sandbox";
import { definitionOf } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.remove());

function check(words: string[], timeoutSec = 60): ReturnType<Sandbox["run"]> {
  const host = new TestHost();
  host.files.put(
    `${host.paths.root}/lib/count-failures`,
    readFileSync(shipped("mesos/launcher/lib/count-failures"), "utf8"),
  );
  const given = { delay_seconds: 0, timeout_seconds: timeoutSec, command: { value: "", arguments: words } };
  const labels = { labels: [{ key: RETRIES_LABEL, value: "3" }] };
  const definition = withRetries(host, { ...definitionOf("web"), labels, health_check: given });
  const { command } = definition.health_check as typeof given;
  const args = command.arguments.map((word) => (word.startsWith("/run/") ? sandbox.path("failures") : word));
  return sandbox.run(sandbox.write("run", 'exec "$@"'), [command.value, ...args.slice(1)]);
}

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
