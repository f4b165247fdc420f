import { App, type TerraformStack } from "cdktf";
import { drawStacks, mermaidChart, readStacks } from "../../../../cli/inspect/draw";

/** The Mermaid chart of some stacks of an app, as `cdktf-mesos-tools draw` prints it. */
export function chartOf(first: TerraformStack, ...others: TerraformStack[]): string {
  const app = App.of(first);
  app.synth();
  return mermaidChart(
    drawStacks(
      readStacks(
        app.outdir,
        [first, ...others].map(({ node }) => node.id),
      ),
    ),
  );
}
