import { DataAwsVpc } from "@cdktf/provider-aws/lib/data-aws-vpc";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { Annotations, Aspects, type IAspect, MigrateIds, type TerraformResource, Testing } from "cdktf";

import { allResourcesOf, type Template } from "../../client/stacks/template";
import { MesosJob, MesosTask, Network, TaskSecret } from "../../lib";
import { resourceAspect, taggingAspect } from "../support/aspects";
import { testCluster, testStack } from "../support/stacks";
import type { Block } from "../support/template";

/** A stack with each kind of our elements, and two of the user's. */
function synthesize(...aspects: IAspect[]): Block {
  const stack = testStack();
  for (const aspect of aspects) Aspects.of(stack).add(aspect);
  const cluster = testCluster(stack, {
    network: new Network(stack, "Network", { networkName: "demo" }),
    agentCount: 1,
  });
  cluster.addScalingGroup("Burst", { agentType: "m7i.large", minCount: 1, maxCount: 2 });
  const volumes = [{ volume: cluster.addVolume("data", { sizeGiB: 1, useKeptData: true }), path: "/data" }];
  const secrets = { A: TaskSecret.fromVariable(stack, "a"), B: TaskSecret.fromParameter("b") };
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "app:1", volumes, secrets });
  new MesosJob(stack, "Job", { cluster, jobName: "job", image: "app:1" });
  new DataAwsVpc(stack, "Own");
  new Resource(stack, "Mine");
  return JSON.parse(Testing.synth(stack));
}

const byAddress = (template: Template): Record<string, Block> =>
  Object.fromEntries(allResourcesOf(template).map(({ address, args }) => [address, args]));

const inAws = (template: Template) =>
  Object.entries(byAddress(template)).filter(([one]) => one.startsWith("aws_"));

describe("a user's aspect", () => {
  let plain: Block;
  beforeAll(() => (plain = synthesize()));

  it("tags our resources and the user's data sources, and changes nothing else", () => {
    const tagged = synthesize(taggingAspect({ team: "payments" }));
    const untagged = JSON.parse(JSON.stringify(tagged), (key, value) => (key === "team" ? undefined : value));

    expect(tagged.data).toEqual({ ...plain.data, aws_vpc: { Own: { tags: { team: "payments" } } } });
    for (const [, { tags }] of inAws(tagged).filter(([, { tags }]) => tags))
      expect(tags.team).toBe("payments");
    expect(untagged.resource).toEqual(plain.resource);
  });

  it("cannot remove or replace the tags by which guards find resources", () => {
    const changed = synthesize({
      visit: (node) =>
        "tagsInput" in node && Object.assign(node, { tags: { Name: "mine", team: "payments" } }),
    });
    const after = byAddress(changed);

    for (const [address, { tags }] of inAws(plain).filter(([, { tags }]) => tags))
      expect(after[address].tags).toEqual({ ...tags, team: "payments" });
  });

  it.each<[string, (resource: TerraformResource) => unknown]>([
    ["sets", (one) => (one.lifecycle = { preventDestroy: true, ignoreChanges: ["tags_all"] })],
    [
      "overrides",
      (one) => one.addOverride("lifecycle", { prevent_destroy: true, ignore_changes: ["tags_all"] }),
    ],
  ])("that %s a lifecycle adds to ours in AWS, and leaves deploys possible", (_, change) => {
    const after = byAddress(synthesize(resourceAspect(change)));

    for (const [address, { lifecycle }] of Object.entries(byAddress(plain))) {
      const added = {
        ...lifecycle,
        prevent_destroy: true,
        ignore_changes: [...(lifecycle?.ignore_changes ?? []), "tags_all"],
      };
      const expected = /^aws_|\.Mine$/.test(address) ? added : lifecycle;
      expect([address, after[address].lifecycle]).toEqual([address, expected]);
    }
  });

  it("may move and annotate our resources", () => {
    const prefixes = resourceAspect((one) =>
      Annotations.of(one).addWarning("its name must begin with acme-"),
    );
    const { moved, ...others } = synthesize(new MigrateIds(), prefixes);

    expect(moved.map(({ to }: Block) => to).sort()).toEqual(Object.keys(byAddress(plain)).sort());
    expect(others).toEqual(plain);
  });
});
