import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack } from "cdktf";
import { ClusterAccess, HostCluster, MesosTask, Protection } from "../../lib";
import { Roles } from "../../cli/deploy/progress/roles";
import { type Cluster, clustersOf } from "../../cli/inspect/clusters";
import { resultsFromTask, taskLines } from "../../cli/inspect/reach";
import { allResourcesOf, type Template } from "../../client/stacks/template";
import { testApp } from "../support/stacks";

describe("the stack of one server", () => {
  let template: Template;
  let cluster: Cluster;

  beforeAll(() => {
    const stack = new TerraformStack(testApp(), "home");
    new NullProvider(stack, "Null");
    const hosts = [{ host: "192.0.2.11" }];
    const own = new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: hosts,
      agents: hosts,
      ssh: { privateKeyFile: "/key" },
    });
    own.addVolume("data");
    const common = { cluster: own, image: "any:1" };
    new MesosTask(stack, "Open", { ...common, taskName: "open", protection: Protection.OFF });
    new MesosTask(stack, "Admin", {
      ...common,
      taskName: "admin",
      protection: Protection.ENFORCE,
      clusterAccess: [ClusterAccess.MACHINES],
    });
    stack.prepareStack();
    template = stack.toTerraform() as Template;
    [cluster] = clustersOf([{ name: "home", dependencies: [], template }]) as [Cluster];
  });

  it.each(["open", "admin"])("has reach report the master's ports as closed to the task %s", (task) => {
    const ask = (port?: number) =>
      resultsFromTask(cluster, task, { name: "machines", protocol: "tcp", port })[0];

    expect([5050, 2181, 5051].map((port) => ask(port)?.outcome)).toEqual(["dropped", "dropped", "allowed"]);
    expect(ask()?.lines[1]).toContain("closed to all tasks: tcp 2181, 2888, 3888, 5050, 5052");
  });

  it("lists them as the exception from ClusterAccess.MACHINES", () => {
    expect(taskLines(cluster)).toContain(
      "task admin > machines: all but 2181, 2888, 3888, 5050, 5052 (ClusterAccess.MACHINES)",
    );
  });

  it("has one machine in the progress of a deploy", () => {
    const roles = new Roles(template);

    const names = allResourcesOf(template).flatMap(({ address }) => roles.of(address)?.name ?? []);

    expect(new Set(names)).toEqual(new Set(["master-1", "cluster", "open", "admin"]));
  });
});
