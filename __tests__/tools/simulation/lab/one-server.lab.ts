import * as path from "node:path";
import { ONE_SERVER } from "../../../drills/one-server/part";

test("a blog on one server keeps its posts while the cluster grows", async () => {
  const { succeeded, outcomes } = await ONE_SERVER.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 1 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(
    Array(ONE_SERVER.drills.length + 2).fill("passed"),
  );
  expect(succeeded).toBe(true);
}, 5_000_000);
