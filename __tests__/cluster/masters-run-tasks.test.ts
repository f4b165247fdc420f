import { gunzipSync } from "node:zlib";

import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Instance } from "@cdktf/provider-aws/lib/instance";
import { LbTargetGroupAttachment } from "@cdktf/provider-aws/lib/lb-target-group-attachment";
import { NetworkInterface } from "@cdktf/provider-aws/lib/network-interface";

import { USER_DATA_LIMIT_BYTES } from "../../lib/machine/user-data-base64";
import type { MesosClusterProps } from "../../lib/cluster/aws/cluster-props";
import { LoadBalancer } from "../../lib/cluster/balancers/load-balancer";
import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../lib/task/properties/mesos-task-props";
import type { ClusterOutput } from "../../client/cluster/outputs/cluster-outputs";
import { frontsOf } from "../../client/cluster/urls";
import { appStacks } from "../support/app";
import { testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, configurationOf, resourcesById, resourcesOf } from "../support/template";

const cidrs = ["0.0.0.0/0"];

function combined(props: Partial<MesosClusterProps> = {}) {
  const stack = testStack();
  const cluster = testCluster(stack, { mastersRunTasks: true, router: { cidrs }, ...props });
  const task = (more: Partial<MesosTaskProps> = {}) =>
    new MesosTask(stack, "Web", {
      cluster,
      taskName: "web",
      image: "nginx:1.27",
      cpus: 0.1,
      memoryMiB: 64,
      ...more,
    });
  return { stack, cluster, task };
}

describe("a cluster whose masters run tasks", () => {
  it("is one machine with both roles, both security groups and a fixed address", () => {
    const { stack, cluster, task } = combined({ masterResources: { cpus: 2, memoryMiB: 999 } });
    task({ publishedPorts: [{ port: 2222, cidrs }] });
    const machines = resourcesOf(stack, Instance);
    const userData = gunzipSync(Buffer.from(machines[0].user_data_base64, "base64")).toString();

    expect(machines.map(({ tags }) => tags.Name)).toEqual(["demo-master-1"]);
    expect(userData).toContain('NODE_ROLE=\\"master agent\\"');
    expect(userData).toContain("cpus:2;mem:999;");
    expect(resourcesOf(stack, NetworkInterface)[0].security_groups).toEqual([
      expect.stringContaining("Firewall_Masters"),
      expect.stringContaining("Firewall_Agents"),
    ]);
    expect(cluster.agents).toEqual(cluster.masters);
    expect(warningsOf(stack).join()).not.toContain("NetworkLoadBalancer");
  });

  it("leaves room in user-data for other sources of programs", () => {
    const { stack } = combined({ masterCount: 5, taskLogDays: 7, clusterName: "a".repeat(32) });
    const bytes = Buffer.from(resourcesOf(stack, Instance)[4].user_data_base64, "base64").length;

    expect(bytes).toBeLessThanOrEqual(USER_DATA_LIMIT_BYTES - 1024);
  });

  it("gives the masters' role the rights of agents", () => {
    const { stack, task } = combined({ taskLogDays: 7 });
    task({ image: "123456789012.dkr.ecr.eu-west-1.amazonaws.com/web:1" });
    const policies = resourcesOf(stack, IamRolePolicy).filter(({ role }) => role.includes("Masters"));

    expect(JSON.stringify(policies)).toContain("logs:PutLogEvents");
    expect(JSON.stringify(policies)).toContain("ecr:BatchGetImage");
  });

  it("keeps its resources in AWS and its triggers when agents and groups are added", () => {
    const resources = (agentCount: number) => {
      const { stack, cluster, task } = combined({ agentCount });
      if (agentCount > 0) cluster.addAgentGroup("Big", { agentType: "m7i.large" });
      task({ volumes: [{ volume: cluster.addVolume("data", { sizeGiB: 20 }), path: "/data" }] });
      const kept = allResources(stack).filter(({ id }) => !id.includes("Join_Ready"));
      return Object.fromEntries(
        kept.map(({ type, id, block }) => [id, type.startsWith("aws_") ? block : block.triggers]),
      );
    };

    expect(resources(2)).toMatchObject(resources(0));
  });

  it("keeps the targets of a load balancer when masters are added", () => {
    const targets = (masterCount: number) => {
      const { stack, cluster } = combined({ masterCount, agentCount: 1 });
      new LoadBalancer(stack, "Balancer", { cluster, port: 80, cidrs });
      return resourcesById(stack, LbTargetGroupAttachment);
    };
    const three = targets(3);

    expect(Object.keys(three)).toHaveLength(4);
    expect(three).toMatchObject(targets(1));
  });

  it("puts a volume on the first master, unless it names a machine", () => {
    const { cluster } = combined({ masterCount: 3, agentCount: 1 });
    const ids = [{}, { master: 3 }, { agent: 1 }].map(
      (place, at) => cluster.addVolume(`v${at}`, { sizeGiB: 1, ...place }).volumeId,
    );

    expect(ids).toEqual(["v0@master-1", "v1@master-3", "v2@agent-1"]);
  });

  it.each([
    [{}, { master: 2 }, "be at most 1, the number of masters, got 2"],
    [{}, { master: 1, agent: 1 }, "be left out with 'agent' or 'agentGroup'"],
    [{}, { agent: 1 }, "be left out while 'agentCount' is 0"],
    [{ mastersRunTasks: false }, { master: 1 }, "be left out without 'mastersRunTasks'"],
  ])("with %j refuses a volume on %j", (props, place, error) => {
    expect(() => combined(props).cluster.addVolume("data", { sizeGiB: 1, ...place })).toThrow(error);
  });

  it.each([
    [{ masterType: "t3.micro" }, "'masterType' must have at least 2 GiB of memory to run tasks"],
    [{ masterType: "q9.large" }, "'masterResources' must be given"],
    [{ masterResources: { cpus: 0, memoryMiB: 1 } }, "'masterResources.cpus' must be a number above 0"],
    [
      { mastersRunTasks: false, masterResources: { cpus: 1, memoryMiB: 1 } },
      "'masterResources' must be left out",
    ],
    [{ mastersRunTasks: false, agentCount: 0 }, "without other agents, set 'mastersRunTasks'"],
  ])("refuses %j", (props, error) => {
    expect(() => combined(props)).toThrow(error);
  });

  it("counts only agents that exist as room", () => {
    const { stack, task } = combined();
    task({ memoryMiB: 2048 });

    expect(() => configurationOf(stack)).toThrow("'memoryMiB' must be at most");
  });

  it("refuses a task that fits on an agent, but not on the master with its volume", () => {
    const { stack, cluster, task } = combined({ agentCount: 1 });
    task({
      memoryMiB: 2048,
      volumes: [{ volume: cluster.addVolume("data", { sizeGiB: 1 }), path: "/data" }],
    });

    expect(() => configurationOf(stack)).toThrow("the tasks with volumes on master-1 must fit on it");
  });

  it("warns of a type for agents that it does not have", () => {
    expect(warningsOf(combined({ agentType: "m7i.large" }).stack).join()).toContain(
      "no effect until you set 'agentCount'",
    );
  });

  it("has URLs only at addresses that stay", () => {
    const [master, agent] = [1, 2].map((at) => ({
      host: `192.0.2.${at}`,
      instance_id: `i-${`${at}`.repeat(17)}`,
    }));
    const output = { urls: [], masters: [master], agents: [master, agent] } as unknown as ClusterOutput;

    expect(frontsOf(output)).toEqual(["http://192.0.2.1"]);
  });

  it("runs the shop of the demo shop, with its volumes", () => {
    const { mesos, sockShop } = appStacks({
      CDKTF_MESOS_MASTERS_RUN_TASKS: "true",
      CDKTF_MESOS_MASTER_TYPE: "t3.xlarge",
    });
    const resource = /volume-user-db@[\w-]+/;

    expect(resourcesOf(mesos, Instance)).toHaveLength(1);
    for (const stack of [mesos, sockShop])
      expect(resource.exec(JSON.stringify(configurationOf(stack)))?.[0]).toBe("volume-user-db@master-1");
  });

  it("never opens the port of the feed", () => {
    const { stack, cluster, task } = combined();

    expect(() => task({ publishedPorts: [{ port: 5052, cidrs }] })).toThrow("feed");
    expect(() => cluster.allowToAgents("A", 5052, cidrs, "why")).toThrow("feed");
    expect(() => cluster.allowGroupToAgents("B", 5052, "sg-1", "why")).toThrow("feed");
    expect(() => new LoadBalancer(stack, "Balancer", { cluster, port: 5052, cidrs })).toThrow("feed");
  });
});
