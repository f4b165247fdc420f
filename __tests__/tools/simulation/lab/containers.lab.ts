import * as path from "node:path";
import { ORDINARY_CONTAINERS } from "../../../drills/containers/part";

test("nginx, PostgreSQL and Redis get all that ordinary containers expect", async () => {
  const { succeeded, outcomes } = await ORDINARY_CONTAINERS.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 2 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  // with the deploy and the destroy
  const steps = ORDINARY_CONTAINERS.drills.length + 2;
  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(steps).fill("passed"));
  expect(succeeded).toBe(true);
}, 3_000_000);
