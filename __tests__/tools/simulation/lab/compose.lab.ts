import * as path from "node:path";
import { COMPOSE_FILES } from "../../../drills/compose/part";

test("unchanged Compose files answer requests, and keep their data", async () => {
  const { succeeded, outcomes } = await COMPOSE_FILES.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 2 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(7).fill("passed"));
  expect(succeeded).toBe(true);
}, 2_300_000);
