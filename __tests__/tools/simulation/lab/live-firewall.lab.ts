import * as path from "node:path";
import { UPGRADES } from "../../../../development/drills/upgrades/part";

test("a deploy corrects the firewall of hosts that 0.3.0 has set up, and restarts no task", async () => {
  const { succeeded, outcomes } = await UPGRADES.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 2, only: ["live-firewall"] },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(4).fill("passed"));
  expect(succeeded).toBe(true);
}, 1_700_000);
