import { join } from "node:path";
import type { App } from "cdktf";

import { drawStacks, mermaidChart, readStacks } from "../../../../cli/inspect/draw";
import { countCalls } from "../../../support/count-calls";
import { testCluster, testStack } from "../../../support/stacks";

const COMMANDS = join(__dirname, "../../../../cli/");

describe("draw", () => {
  it("draws many agents as one box, with no more work for each than for a few", () => {
    const [few, more, many] = [10, 60, 110].map((agentCount) => {
      const stack = testStack();
      testCluster(stack, { agentCount });
      const app = stack.node.root as App;
      app.synth();
      const stacks = readStacks(app.outdir, []);
      let chart = "";
      const calls = countCalls(COMMANDS, () => (chart = mermaidChart(drawStacks(stacks))));
      expect(chart).toContain(`["${agentCount} agents"]`);
      return calls;
    }) as [number, number, number];

    expect(more).toBeGreaterThan(few);
    expect(many - more).toBeLessThanOrEqual(more - few);
  });
});
