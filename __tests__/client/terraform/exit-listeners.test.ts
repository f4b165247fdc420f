// `renew` runs Terraform several times for each machine, and Node warns of the eleventh listener.
import { rmSync } from "node:fs";
import { dirname } from "node:path";
import { startRelay } from "../../../client/ssh-keys/agent-relay";
import { untilStopped } from "../../../client/terraform/safe-stop";

test.each([
  ["guard against signals", () => untilStopped("plan", () => Promise.resolve())],
  ["relay to ssh-agent", async () => rmSync(dirname(await startRelay([])), { recursive: true })],
])("only the first %s adds a listener for the exit", async (_, start) => {
  const before = process.listenerCount("exit");

  await start();
  await start();

  expect(process.listenerCount("exit")).toBe(before + 1);
});
