import { readdirSync } from "node:fs";
import { join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack, Testing } from "cdktf";
import { FlowLogs } from "../../lib/network/flow-logs";
import { importedCluster, testApp, testNetwork } from "../support/stacks";

function inHcl(declare: (stack: TerraformStack) => unknown) {
  const app = new App({ outdir: testApp().outdir, hclOutput: true });
  const stack = new TerraformStack(app, "test");
  new AwsProvider(stack, "Aws");
  declare(stack);
  return { app, stack };
}

it.each<[string, (stack: TerraformStack) => unknown]>([
  ["a cluster", importedCluster],
  ["a lookup of zones", (stack) => testNetwork(stack, { availabilityZones: undefined })],
  ["flow logs", (stack) => testNetwork(stack, { flowLogs: FlowLogs.cloudWatch(7) })],
])("writes no HCL for %s, except in a user's test", (_, declare) => {
  const { app, stack } = inHcl(declare);

  expect(() => app.synth()).toThrow(/^test: .* must be synthesized as JSON, .* leave out --hcl/);
  expect(readdirSync(join(app.outdir, "stacks"))).toEqual([]);
  expect(Testing.synthHcl(stack, true)).toContain('resource "');
});

it("does not refuse a plain network, which cdktf can render", () => {
  expect(() => inHcl(testNetwork).app.synth()).not.toThrow();
});
