import { execFileSync } from "node:child_process";
import { join } from "node:path";

import type { Configuration } from "../../../../lib/guard/configuration";
import { costsIn } from "../../../../lib/guard/costs";
import { usageOf } from "../../../../lib/guard/usage";
import { LoadBalancer } from "../../../../lib/cluster/balancers/load-balancer";
import { summaryLines } from "../../../../cli/deploy/summary";
import { changesOf } from "../../../../cli/deploy/summary/changes";
import { costOf } from "../../../../cli/deploy/summary/cost";
import type { ResourceChange, Values } from "../../../../client/terraform/plan";
import { testCluster } from "../../../support/stacks";
import { planOf, summaryOf, synthesized, textOf } from "./plans";

const REGION = { region: "eu-west-1" };
const MACHINE = {
  ...REGION,
  instance_type: "t3.large",
  root_block_device: [{ volume_type: "gp3", volume_size: 10 }],
};

function change(
  address: string,
  actions: string,
  before?: Values,
  after?: Values,
  more: object = {},
): ResourceChange {
  return {
    address,
    type: address.split(".")[0],
    change: { actions: actions.split(" "), before, after, ...more },
  };
}

const plan = (...changes: ResourceChange[]) => ({ plan: { resource_changes: changes } });

describe("the cost", () => {
  test("is that of the synth's report", () => {
    const template = synthesized((stack) => {
      const cluster = testCluster(stack);
      cluster.addVolume("data", { sizeGiB: 100 });
      new LoadBalancer(stack, "Balancer", { cluster, port: 80, cidrs: ["0.0.0.0/0"] });
    });
    const monthly = Number(costsIn("eu-west-1", usageOf(template as Configuration)).monthly.toFixed(2));
    expect(monthly).toBeGreaterThan(200);
    expect(summaryOf(planOf(undefined, template)).cost).toEqual({
      before: 0,
      after: monthly,
      difference: monthly,
      unknown: [],
    });
    expect(textOf(planOf(template, undefined))).toContain(
      `$${monthly.toFixed(2)} a month now; afterwards you still pay for the data in 1 snapshot, until you delete it`,
    );
  });

  test("is nothing after a destroy that leaves no snapshot", () => {
    expect(textOf(plan(change("aws_instance.a", "delete", MACHINE)))).toContain("now, $0.00 afterwards (-$");
  });

  test("counts an attached disk and address once", () => {
    const disk = { ...REGION, id: "vol-1", type: "gp3", size: 100 };
    const address = { ...REGION, public_ip: "192.0.2.1" };
    const attached = [{ volume_id: "vol-1", volume_type: "gp3", volume_size: 100 }];
    const live = { ...MACHINE, ...address, associate_public_ip_address: true, ebs_block_device: attached };
    const replaced = plan(
      change("aws_instance.a", "delete create", live, MACHINE),
      change("aws_ebs_volume.a", "no-op", disk, disk),
      change("aws_eip.a", "no-op", address, address),
    );
    expect(textOf(replaced)).toMatch(/Cost {6}\$\d+\.\d\d a month, as before/);
  });

  test("names resources without a known price, but no sensitive value", () => {
    const odd = { ...MACHINE, instance_type: "z9.huge" };
    expect(textOf(plan(change("aws_instance.a", "create", undefined, odd)))).toMatch(
      /at least .*\n +the price is not known for 1 z9.huge/,
    );
    const hidden = change("aws_instance.a", "create", undefined, odd, {
      after_sensitive: { instance_type: true },
    });
    expect(summaryOf(plan(hidden)).cost?.unknown).toEqual(["1 (sensitive)"]);
  });

  test("is computed only if a resource of AWS changes", () => {
    const costWith = (actions: string) =>
      costOf(changesOf(plan(change("aws_instance.a", actions, MACHINE, MACHINE)).plan, {}), {}, {});
    expect(costWith("no-op")).toBeNull();
    expect(costWith("update")).toMatchObject({ difference: 0 });
  });

  test("is computed without loading cdktf", () => {
    const script =
      'require("./lib/guard/planned-costs"); console.log(Object.keys(require.cache).join("\\n"))';
    const loaded = execFileSync(process.execPath, ["--require", "tsx/cjs", "-e", script], {
      cwd: join(__dirname, "../../../.."),
      encoding: "utf8",
    });
    expect(loaded).toContain("guard/prices.ts");
    expect(loaded).not.toContain("node_modules/cdktf/");
  });
});

describe("the text", () => {
  test("is one line without changes", () => {
    expect(textOf({})).toBe("test: no changes");
  });

  test("does not show the values of outputs", () => {
    const outputs = { password: { actions: ["update"], after: "hunter2" } };
    expect(textOf({ plan: { output_changes: outputs } })).toBe("test:\n  Other     outputs change");
  });

  test("counts the user's own resources, and names those that go", () => {
    const text = textOf(
      plan(
        change("random_id.a", "create", undefined, {}),
        change("random_id.b", "update", {}, {}),
        change('local_file.c["\u001b[2J"]', "delete", {}),
        change("random_id.d", "create delete", {}, {}),
        change("random_id.e", "forget", {}),
        change("random_id.f", "no-op", {}, {}, { importing: {} }),
        { ...change("random_id.d", "delete", {}), deposed: "1" },
        { ...change("external.g", "read", undefined, {}), mode: "data" },
      ),
    );
    expect(text.split("\n")).toEqual([
      "test:",
      "  Other     1 created, 1 updated, 1 replaced, 2 destroyed, 1 forgotten, 1 imported",
      '            destroy  local_file  c["?[2J"]',
      "            destroy  random_id   d (old object)",
      "            replace  random_id   d",
      "            forget   random_id   e",
    ]);
  });

  test("lists the user's own stores as data", () => {
    const lines = textOf(
      plan(
        change("aws_db_instance.kept", "delete", {
          skip_final_snapshot: false,
          final_snapshot_identifier: "last",
        }),
        change("aws_s3_bucket.files", "delete create", {}, {}),
      ),
    ).split("\n");
    expect(lines.slice(1, 3)).toEqual([
      "  Data      DELETE  files  bucket; replaced, and its contents are lost",
      "            keep    kept   database; deleted, but its data is kept as a snapshot",
    ]);
  });

  test("cuts a long list, which the JSON has in full", () => {
    const agents = Array.from({ length: 1000 }, (_, index) => {
      const tags = { Name: `demo-agent-${index + 1}`, "cdktf-mesos:cluster": "demo" };
      return change(`aws_instance.agent${index + 1}`, "create", undefined, { ...MACHINE, tags });
    });
    const summary = summaryOf(plan(...agents));
    expect(summary.machines).toHaveLength(1000);
    expect(summaryLines("test", summary).slice(20, 22)).toEqual([
      "            create  agent-20  t3.large",
      "            create  980 more",
    ]);
  });

  test("names the cluster if there are several", () => {
    const master = (cluster: string) =>
      change(`aws_instance.${cluster}`, "create", undefined, {
        ...MACHINE,
        tags: { Name: `${cluster}-master-1`, "cdktf-mesos:cluster": cluster },
      });
    expect(textOf(plan(master("blue"), master("green")))).toMatch(/blue\/master-1 .*\n.*green\/master-1/);
  });
});
