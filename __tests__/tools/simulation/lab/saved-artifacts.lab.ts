import * as path from "node:path";
import { SAVED_ARTIFACTS } from "../../../drills/saved-artifacts/part";

test("new machines are set up from a saved folder after the sources have vanished", async () => {
  const { succeeded, outcomes } = await SAVED_ARTIFACTS.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 1, system: "debian-13" },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(7).fill("passed"));
  expect(succeeded).toBe(true);
}, 2_400_000);
