import * as path from "node:path";
import { DECLARED_CONNECTIONS } from "../../../drills/isolation/part";

test("tasks reach exactly their declared targets, also during updates and failures", async () => {
  const { succeeded, outcomes } = await DECLARED_CONNECTIONS.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 3, agents: 3 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  // with the deploy and the destroy
  const steps = DECLARED_CONNECTIONS.drills.length + 2;
  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(steps).fill("passed"));
  expect(succeeded).toBe(true);
}, 1_700_000);
