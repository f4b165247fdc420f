import * as path from "node:path";
import { FIXED_ADDRESSES } from "../../../drills/addresses/part";

test("programs that look a name up once follow its service", async () => {
  const { succeeded, outcomes } = await FIXED_ADDRESSES.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 2 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(8).fill("passed"));
  expect(succeeded).toBe(true);
}, 2_300_000);
