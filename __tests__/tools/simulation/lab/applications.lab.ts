import * as path from "node:path";
import { REAL_APPLICATIONS } from "../../../drills/applications/part";

test("third-party applications keep their data", async () => {
  const { succeeded, outcomes } = await REAL_APPLICATIONS.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 1 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(7).fill("passed"));
  expect(succeeded).toBe(true);
}, 5_000_000);
