import * as path from "node:path";
import { REAL_KERNEL } from "../../../drills/kernel/part";

test("firewall, limits and data hold on Debian's kernel, also after restarts of Weave and a power cut", async () => {
  const { succeeded, outcomes } = await REAL_KERNEL.play({
    ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 1 },
    print: (line) => void process.stderr.write(`${line}\n`),
  });

  // with the deploy, the last check and the destroy
  const steps = REAL_KERNEL.drills.length + 3;
  expect(outcomes.map(({ failure }) => failure ?? "passed")).toEqual(Array(steps).fill("passed"));
  expect(succeeded).toBe(true);
}, 5_300_000);
