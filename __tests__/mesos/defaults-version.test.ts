import type { TerraformStack } from "cdktf";
import { DefaultsVersion, HostCluster, type IMesosCluster, MesosTask, type MesosTaskProps } from "../../lib";
import type { LauncherOptions } from "../../lib/mesos/workloads/deployment/launcher";
import { connectingById, definitionsOf } from "../support/connecting";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import type { Block } from "../support/template";
import { readTemplate } from "../support/terraform-template";

type ClusterOf = (stack: TerraformStack, options?: LauncherOptions) => IMesosCluster;

const CLUSTERS: readonly (readonly [name: string, cluster: ClusterOf])[] = [
  ["MesosCluster", testCluster],
  ["MesosCluster.fromAttributes", importedCluster],
  [
    "HostCluster",
    (stack, options) =>
      new HostCluster(stack, "Cluster", {
        clusterName: "demo",
        ssh: { user: "admin", privateKeyFile: "~/.ssh/demo" },
        masters: [{ host: "192.0.2.1" }],
        agents: [{ host: "192.0.2.2" }],
        ...options,
      }),
  ],
];
const { V1, V2 } = DefaultsVersion;

/** Memory and kill policy in the definition of a task. */
function given(cluster: ClusterOf, options?: LauncherOptions, props: Partial<MesosTaskProps> = {}): unknown {
  const stack = testStack();
  new MesosTask(stack, "Web", {
    cluster: cluster(stack, options),
    taskName: "web",
    image: "nginx:1.27",
    ...props,
  });
  const info = JSON.parse(readTemplate(definitionsOf(connectingById(stack).Web_3C8945DB)));
  const { scalar } = info.resources.find(({ name }: Block) => name === "mem");
  return [scalar.value, info.kill_policy];
}

const [OLD, NEW] = [
  [256, undefined],
  [768, { grace_period: { nanoseconds: 10e9 } }],
];

describe("defaultsVersion", () => {
  it.each(CLUSTERS)("of a %s applies to its tasks, which have those of release 0.1.0 without it", (_, of) => {
    expect(given(of)).toEqual(OLD);
    expect(given(of, { defaultsVersion: V2 })).toEqual(NEW);
    expect(of(testStack(), { defaultsVersion: V2 }).defaultsVersion).toBe(V2);
  });

  it("can be another one for a single task, and replaces no value that is given", () => {
    expect(given(importedCluster, {}, { defaultsVersion: V2 })).toEqual(NEW);
    expect(given(importedCluster, { defaultsVersion: V2 }, { defaultsVersion: V1 })).toEqual(OLD);
    expect(given(importedCluster, { defaultsVersion: V2 }, { memoryMiB: 64, killGraceSec: 3 })).toEqual([
      64,
      { grace_period: { nanoseconds: 3e9 } },
    ]);
  });

  it("must be a version of this release", () => {
    const refusal =
      /'defaultsVersion' must be a version of this release, from 1 to 11, got 12; for a newer one, update cdktf-mesos/;

    expect(() => given(importedCluster, { defaultsVersion: 12 as DefaultsVersion })).toThrow(refusal);
    expect(() => given(importedCluster, {}, { defaultsVersion: 12 as DefaultsVersion })).toThrow(refusal);
  });
});
