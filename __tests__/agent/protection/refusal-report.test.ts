import { refusalLines, RefusalReport } from "../../../machines/agent/protection/refusal-report";
import { TestHost } from "../../launcher/support/test-host";
import { ProtectedAgent, STATE } from "./protected-agent";

const LISTING =
  "set to_task { elements = { 10.32.0.2 . tcp . 5432 expires 119 } } set to_machine { } set from_task { }";

/** An agent with 40 containers, on which `new` has just started. */
async function busyAgent() {
  const host = new TestHost();
  const agent = new ProtectedAgent("10.0.1.1", host);
  const reads: string[] = [];
  const report = new RefusalReport(agent.machine(), async (container) => {
    reads.push(container);
    return container === "new" ? refusalLines("web", LISTING, 1000) : [];
  });
  agent.files.makeFolder(STATE, 0o755);
  for (let count = 0; count < 40; count++) report.watch(`old${count}`);
  await host.clock.pass(100);
  report.watch("new");
  return { report, reads, clock: host.clock, refused: () => agent.files.read(`${STATE}/refused`) };
}

test("an agent reports the refusals of a task that ends after 3 seconds, for a minute", async () => {
  const { report, clock, refused } = await busyAgent();
  await clock.pass(3);
  report.forget("new");

  await clock.pass(50);
  expect(refused()).toBe("refused:web to_task 10.32.0.2 tcp 5432 999\n");
  await clock.pass(20);
  expect(refused()).toBe("");
});

test("after its first round, a container is read once in each round", async () => {
  const { reads, clock } = await busyAgent();
  await clock.pass(40);
  reads.length = 0;

  await clock.pass(40);

  expect([reads.length, new Set(reads).size]).toEqual([41, 41]);
});
