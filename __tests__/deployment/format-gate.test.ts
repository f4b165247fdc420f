import type { TerraformStack } from "cdktf";
import { type IMesosCluster, MesosJob, MesosTask } from "../../lib";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { configurationOf } from "../support/template";

const ALIAS = "needs_a_newer_cdktf_mesos_and_this_cluster";

/** The provider of a stack's gate, and its configuration. */
function providerOf(declare: (stack: TerraformStack) => unknown): unknown[] {
  const stack = testStack();
  declare(stack);
  const { resource, provider } = configurationOf(stack);
  const [gate] = Object.keys(resource.terraform_data).filter((name) => name.includes("_Launcher_Format_"));
  return [resource.terraform_data[gate ?? ""].provider, provider.terraform];
}

const REQUIRED = [`terraform.${ALIAS}`, [{ alias: ALIAS }]];

describe.each<[string, (stack: TerraformStack) => IMesosCluster]>([
  ["an own", testCluster],
  ["an imported", importedCluster],
])("the gate of %s cluster", (_, clusterIn) => {
  const props = (stack: TerraformStack) => ({ cluster: clusterIn(stack), image: "nginx:1.27" });

  it("is required with a task or a job", () => {
    expect(providerOf((stack) => new MesosTask(stack, "Web", { ...props(stack), taskName: "web" }))).toEqual(
      REQUIRED,
    );
    expect(providerOf((stack) => new MesosJob(stack, "Job", { ...props(stack), jobName: "job" }))).toEqual(
      REQUIRED,
    );
  });

  it("stays without them, and lets the cluster leave the program", () => {
    expect(providerOf(clusterIn)).toEqual([undefined, undefined]);
  });
});

it("requires the gate of a cluster that has only a volume", () => {
  expect(providerOf((stack) => testCluster(stack).addVolume("data", { sizeGiB: 1 }))).toEqual(REQUIRED);
});
