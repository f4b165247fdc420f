import { execFileSync } from "node:child_process";
import { join } from "node:path";
import zlib from "node:zlib";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformOutput, TerraformResource, TerraformStack } from "cdktf";

import { MesosCluster, Monitoring, Network } from "../../lib";
import { outdatedMachines } from "../../client/cluster/machines/outdated";
import { outdatedGroups } from "../../client/cluster/machines/scaling-groups";
import { definitionsOf } from "../support/connecting";
import { importedCluster, testStack } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

// remember-results.ts would return the bytes of the first zlib
jest.unmock("../../lib/machine/tar");

/** Does something as a Node would whose zlib compresses to other bytes. */
function withOtherZlib<Result>(action: () => Result): Result {
  const real = zlib.gzipSync;
  const other = jest.spyOn(zlib, "gzipSync").mockImplementation((data) => real(data, { level: 4 }));
  try {
    return action();
  } finally {
    other.mockRestore();
  }
}

it("a monitoring with compressed settings has the same definition with another zlib", () => {
  const definitions = () => {
    const stack = testStack();
    const tasks = Array.from({ length: 400 }, (_, index) => ({ taskName: `service-${index}` }));
    new Monitoring(stack, "Monitoring", { cluster: importedCluster(stack), tasks, keepHistory: false });
    return Object.values<Block>(configurationOf(stack).resource.null_resource).map(definitionsOf).join("");
  };

  const own = definitions();

  expect(own).toContain("gunzip");
  expect(withOtherZlib(definitions)).toBe(own);
});

describeTerraform("a cluster that was deployed with another zlib", () => {
  let project: TerraformProject;
  let stack: StackFolder;

  beforeAll(async () => {
    project = await terraformProject();
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
    withOtherZlib(declare);
    expect(await stack.apply()).toEqual({ code: 0, output: expect.not.stringContaining("Error") });
  });
  afterAll(() => project.close());

  /** Its machines are only records, so it has no provisioners. */
  function declare(memoryMiB = 4096): void {
    project.synth((app) => {
      const one = new TerraformStack(app, "one");
      new AwsProvider(one, "Aws", { region: "eu-west-1" });
      new NullProvider(one, "Null");
      const cluster = new MesosCluster(one, "Cluster", {
        clusterName: "demo",
        keyName: "demo",
        adminCidrs: ["203.0.113.7/32"],
        ssh: { privateKeyFile: join(project.directory, "key") },
        agentCount: 1,
        agentResources: { cpus: 2, memoryMiB },
        network: new Network(one, "Network", { networkName: "demo", zones: 1 }),
      });
      cluster.addScalingGroup("Burst", { agentType: "m7i.large", minCount: 1, maxCount: 2 });
      new TerraformOutput(one, "outdated", { value: cluster.outdatedMachines }).overrideLogicalId("outdated");
      for (const construct of one.node.findAll())
        if (construct instanceof TerraformResource) construct.provisioners = undefined;
    });
    stack = project.stack("one");
  }

  it("needs no change, and has no outdated machine", async () => {
    declare();

    const plan = await stack.planJson();
    const machines: Block[] = plan.resource_changes.filter(({ type }: Block) => type === "aws_instance");
    const renewal = await stack.planJson(...machines.map(({ address }) => `-replace=${address}`));

    const changed = plan.resource_changes.filter(({ change }: Block) => change.actions.join() !== "no-op");
    expect(changed.map(({ address }: Block) => address)).toEqual([]);
    expect(plan.output_changes.outdated.after).toEqual([]);
    const { change } = renewal.resource_changes.find(({ type }: Block) => type === "aws_instance");
    expect(change.after.user_data_base64).not.toBe(change.before.user_data_base64);
    expect([outdatedMachines(renewal), outdatedGroups(plan)]).toEqual([[], []]);
  });

  it("has one when the content changes", async () => {
    declare(2048);

    expect((await stack.planJson()).output_changes.outdated.after).toEqual(["demo-agent-1"]);
  });
});
