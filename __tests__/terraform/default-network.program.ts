import { spawnSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TerraformStack, Testing } from "cdktf";
import { Construct } from "constructs";
import { preserveDefaultNetwork } from "../../lib/cluster/live-cluster-rules/preserved-default-network";
import { MasterCount } from "../../lib/cluster/live-cluster-rules/master-count";
import { testApp } from "../support/stacks";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

/** Runs Terraform on the record of a cluster whose `network` has this id, and returns its output in one line. */
function terraform(folder: string, networkId: string, ...args: string[]): string {
  const stack = new TerraformStack(testApp(), "test");
  const cluster = new Construct(stack, "Mesos");
  const { record } = new MasterCount(cluster, "MasterCount", { clusterName: "test", masterCount: 1 });
  if (networkId !== "no record")
    preserveDefaultNetwork(
      cluster,
      record,
      networkId === "none" ? undefined : new Construct(stack, networkId),
    );
  writeFileSync(join(folder, "main.tf.json"), Testing.synth(stack));
  const { stdout, stderr } = spawnSync("terraform", [...args, "-no-color"], {
    cwd: folder,
    encoding: "utf8",
  });
  return (stdout + stderr).replace(/\s+/g, " ");
}

it.each([
  ["none", "none", "No changes"],
  ["none", "MesosNetwork", "No changes"],
  ["none", "Network", 'declare the Network beside the cluster with the id "MesosNetwork"'],
  ["Network", "none", "put that property back"],
  ["no record", "none", "put that property back"],
  ["no record", "Network", "No changes"],
  ["no record", "MesosNetwork", "No changes"],
])("a cluster whose network changes from %s to %s gets the answer: %s", (before, after, answer) => {
  const folder = mkdtempSync(join(directory, "state-"));
  expect(terraform(folder, before, "apply", "-auto-approve")).toContain("1 added");

  expect(terraform(folder, after, "plan")).toContain(answer);
  expect(terraform(folder, after, "destroy", "-auto-approve")).toContain("1 destroyed");
});
