import * as path from "node:path";
import { UPGRADES } from "../../../drills/upgrades/part";

test.each([
  ["a corrected firewall", "live-firewall"],
  ["the feed and fixed addresses", "polling-agents"],
])(
  "hosts that 0.3.0 has set up get %s, and no task restarts",
  async (_, drill) => {
    const { succeeded, outcomes } = await UPGRADES.play({
      ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 2, only: [drill] },
      print: (line) => void process.stderr.write(`${line}\n`),
    });

    expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(4).fill("passed"));
    expect(succeeded).toBe(true);
  },
  1_700_000,
);
