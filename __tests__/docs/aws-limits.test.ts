import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdktf";
import { FREE_PLAN } from "../../cli/new-project/machine-size";
import { CostReport } from "../../lib";
import { GUIDE_FILE, POLICY_BLOCK } from "../support/documented-permissions";
import { testCluster, testStack } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";
import { REPOSITORY } from "./pages";

const read = (path: string) => readFileSync(join(REPOSITORY, path), "utf8");

// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
it("the guide's policy fits into a user's inline policy, with any cluster's name and region", () => {
  const policy = (POLICY_BLOCK.exec(readFileSync(GUIDE_FILE, "utf8"))?.[0] ?? "")
    .replaceAll("sock-shop", "n".repeat(63))
    .replace("eu-west-1", "ap-southeast-7");

  expect(JSON.stringify(JSON.parse(policy)).length).toBeLessThanOrEqual(2048);
});

it("the README's program starts only types of the free plan, at the price that it names", () => {
  const [readme, stack] = [read("README.md"), testStack()];
  testCluster(stack, { agentType: /agentType: "(.*?)"/.exec(readme)?.[1] });
  const report = new CostReport(stack, "Costs", { region: "eu-west-1" });
  Testing.synth(stack, true);
  const machines = Object.values((configurationOf(stack).resource as Block).aws_instance as Block) as Block[];

  expect(machines.map(({ instance_type }) => FREE_PLAN.includes(instance_type))).toEqual([
    true,
    true,
    true,
    true,
  ]);
  expect(JSON.stringify(report.node.metadata)).toContain(
    /3 agents, for about (\S+ an hour)/.exec(readme)?.[1],
  );
});

// https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ConnectionTrackingConfiguration.html
it.each(["lib/task/properties/published-port.ts", "docs/reference/machines.md"])(
  "%s names the idle time of Nitro v6",
  (path) => expect(read(path)).toMatch(/350 seconds[^.]*Nitro v6|Nitro v6[^.]*350 seconds/),
);
