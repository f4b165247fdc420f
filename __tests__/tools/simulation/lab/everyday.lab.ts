import * as path from "node:path";
import { EVERYDAY_WORK } from "../../../drills/everyday/part";

test("everyday work takes one command in a project that is installed from a git URL", async () => {
  const { succeeded, outcomes } = await EVERYDAY_WORK.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 2 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  // The other steps are the deploy and the destroy.
  const steps = EVERYDAY_WORK.drills.length + 2;
  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(steps).fill("passed"));
  expect(succeeded).toBe(true);
}, 5_000_000);
