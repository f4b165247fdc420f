import type { TerraformStack } from "cdktf";
import { DefaultsVersion, HostCluster, type IMesosCluster, MesosTask, type MesosTaskProps } from "../../lib";
import type { LauncherOptions } from "../../lib/mesos/workloads/deployment/launcher-props";
import { connectingById } from "../support/connecting";
import { importedCluster, testCluster, testStack } from "../support/stacks";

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

/** The resources of a stack with a task. */
function given(cluster: ClusterOf, options?: LauncherOptions, props: Partial<MesosTaskProps> = {}): unknown {
  const stack = testStack();
  new MesosTask(stack, "Web", {
    cluster: cluster(stack, options),
    taskName: "web",
    image: "nginx:1.27",
    ...props,
  });
  return connectingById(stack);
}

const FIX = "delete the line with 'defaultsVersion'";
const GONE = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

describe("defaultsVersion", () => {
  it.each(CLUSTERS)("has no effect on a %s and its tasks", (_, of) => {
    const version = { defaultsVersion: DefaultsVersion.V11 };

    expect(given(of, version, version)).toEqual(given(of));
  });

  it.each(GONE)("cannot be read as V%i by a program whose types are not checked", (number) => {
    expect(() => (DefaultsVersion as Record<string, unknown>)[`V${number}`]).toThrow(
      `DefaultsVersion.V${number} does not exist; ${FIX}`,
    );
  });

  it("lists only the member that exists", () => {
    expect(Object.keys(DefaultsVersion)).toEqual(["11", "V11"]);
  });

  it.each([1, 10, 12])("is refused as the number %i", (number) => {
    const version = { defaultsVersion: number as DefaultsVersion };
    const refusal = `'defaultsVersion' must be left out, got ${number}; ${FIX}`;

    expect(() => given(importedCluster, version)).toThrow(`test/Cluster/Launcher: ${refusal}`);
    expect(() => given(importedCluster, {}, version)).toThrow(`test/Web: ${refusal}`);
  });
});
