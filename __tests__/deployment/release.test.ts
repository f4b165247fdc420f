import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { TerraformHclModule, type TerraformStack } from "cdktf";

import {
  allResourcesOf,
  type Block,
  provisionerInput,
  localProvisionersIn,
} from "../../client/stacks/template";
import { MesosTask, TaskImage } from "../../lib";
import { synthesized } from "../cli/deploy/summary/plans";
import { importedCluster } from "../support/stacks";

const EXAMPLE = "cli/new-project/template/example/web";

function releaseOf(more: (stack: TerraformStack) => unknown = () => undefined, forget = false) {
  const all = allResourcesOf(
    synthesized((stack) => {
      const cluster = importedCluster(stack, { forget });
      new MesosTask(stack, "Web", { cluster, taskName: "web", image: TaskImage.fromFolder(EXAMPLE) });
      new MesosTask(stack, "Cache", { cluster, taskName: "cache", image: "nginx:1.27" });
      more(stack);
    }),
  );
  const block = all.find(({ address }) => address.includes("_Release_"))?.args as Block;
  return { all, block, watched: (block.lifecycle as Block).replace_triggered_by as string[] };
}

it("is destroyed before all else, and has the folder of each task", () => {
  const { all, block } = releaseOf();
  const others = all.map(({ address }) => address).filter((one) => !one.includes("_Release_"));

  expect(block.depends_on).toEqual(others.sort());
  expect(localProvisionersIn(block).map(({ name }) => name)).toEqual(["record-release", "check-manifest"]);
  expect(provisionerInput(block, "check-manifest")?.sources).toEqual({
    project: "../../..",
    folders: { web: EXAMPLE, cache: "." },
  });
});

it("is replaced when a resource changes, comes or goes, and watches none that Terraform would refuse", () => {
  const { block, watched } = releaseOf((stack) => {
    new NullResource(stack, "single");
    new NullResource(stack, "counted", { count: 0 });
    new NullResource(stack, "overridden").addOverride("for_each", {});
    new NullResource(stack, "outside");
    stack.addOverride("resource.null_resource.outside.count", 0);
    new TerraformHclModule(stack, "module", { source: "example/module/aws" });
  });

  expect(watched.filter((address) => /\.[a-z]+$|^terraform_data/.test(address))).toEqual([
    "null_resource.single",
  ]);
  expect(block.depends_on).toEqual(expect.arrayContaining(["null_resource.counted", "module.module"]));
  expect(block.triggers_replace).not.toEqual(releaseOf().block.triggers_replace);
});

it("contacts no master of a cluster that is to be forgotten", () => {
  expect(localProvisionersIn(releaseOf(undefined, true).block)).toEqual([]);
});
