import * as path from "node:path";
import { SOAK } from "../../../drills/soak/part";

test("three masters with routes and a job use no more after a long run than before", async () => {
  const { succeeded, outcomes } = await SOAK.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 3, agents: 2 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(5).fill("passed"));
  expect(succeeded).toBe(true);
}, 2_300_000);
