import { DbInstance } from "@cdktf/provider-aws/lib/db-instance";
import { ElasticacheReplicationGroup } from "@cdktf/provider-aws/lib/elasticache-replication-group";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { type TerraformResource, TerraformStack } from "cdktf";

import { type IMesosCluster, MesosCluster, MesosJob, MesosTask } from "../../lib";
import { otherProject } from "../support/other-project";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block } from "../support/template";

function task(cluster: IMesosCluster, id = "Web", environment = {}): MesosTask {
  return new MesosTask(TerraformStack.of(cluster), id, {
    cluster,
    taskName: id.toLowerCase(),
    image: "app:1",
    environment,
  });
}

function imported(cluster: IMesosCluster, id = "shop"): IMesosCluster {
  const stack = new TerraformStack(cluster.node.root, id);
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  return MesosCluster.fromCluster(stack, "Cluster", cluster);
}

function database(stack: TerraformStack, ...vpcSecurityGroupIds: string[]): DbInstance {
  return new DbInstance(stack, "Db", {
    engine: "postgres",
    instanceClass: "db.t4g.micro",
    vpcSecurityGroupIds,
  });
}

/** The rules of `outbound` and `allowTo` in the stack of a cluster. */
function rulesOf(cluster: IMesosCluster): Block[] {
  const stack = TerraformStack.of(cluster);
  stack.prepareStack();
  return allResources(stack)
    .filter(({ id }) => id.includes("_Outbound_"))
    .map(({ type, id, block }) => ({ ...block, address: `${type}.${id}` }));
}

function waitsOf(cluster: IMesosCluster, id: string): string[] {
  return allResources(TerraformStack.of(cluster)).find((one) => new RegExp(`${id}_[0-9A-F]{8}$`).test(one.id))
    ?.block.depends_on;
}

describe("allowTo", () => {
  it("opens both groups at the database's port, once, from before the task starts until it has stopped", () => {
    const stack = testStack();
    const cluster = testCluster(stack);
    const db = database(stack, new SecurityGroup(stack, "Group").id);
    task(cluster, "Web", { HOST: db.address }).allowTo(db);
    new MesosJob(stack, "Job", { cluster, jobName: "job", image: "app:1" }).allowTo(db);

    const [agents, group] = [expect.stringContaining("Firewall_Agents"), "${aws_security_group.Group.id}"];
    const port = { ip_protocol: "tcp", from_port: 5432, to_port: 5432 };
    expect(rulesOf(cluster)).toMatchObject([
      {
        ...port,
        address: expect.stringContaining("egress"),
        security_group_id: agents,
        referenced_security_group_id: group,
      },
      {
        ...port,
        address: expect.stringContaining("ingress"),
        security_group_id: group,
        referenced_security_group_id: agents,
      },
    ]);
    for (const id of ["Web", "Job", "Teardown_Services"])
      expect(waitsOf(cluster, id)).toEqual(
        expect.arrayContaining(rulesOf(cluster).map(({ address }) => address)),
      );
    expect(warningsOf(stack)).toEqual([]);
  });

  it("has the rules that 'outbound' has, so that either can replace the other", () => {
    const declare = (inOutbound: boolean, isCalled: boolean) => {
      const stack = testStack();
      const group = new SecurityGroup(stack, "Group");
      const cluster = testCluster(stack, {
        outbound: inOutbound ? [{ port: 6379, securityGroupId: group.id }] : undefined,
      });
      if (isCalled) task(cluster).allowTo(group, 6379);
      return rulesOf(cluster);
    };

    expect([declare(false, true), declare(true, true)]).toEqual([declare(true, false), declare(true, false)]);
  });

  it("takes the port from the resource if the synth does not know it, and makes no cycle with another task", () => {
    const stack = testStack();
    const cluster = testCluster(stack);
    const dependsOn = [task(cluster, "First").node.defaultChild as TerraformResource];
    const props = { replicationGroupId: "a", description: "a", securityGroupIds: ["sg-1"], dependsOn };
    task(cluster).allowTo(new ElasticacheReplicationGroup(stack, "Cache", props));

    expect(rulesOf(cluster)[0].from_port).toBe("${aws_elasticache_replication_group.Cache.port}");
    expect(waitsOf(cluster, "Web").join()).toContain("_Outbound_");
    expect(waitsOf(cluster, "Teardown_Services").join()).not.toContain("_Outbound_");
  });

  it("refuses what it would have to guess", () => {
    const stack = testStack();
    const web = task(testCluster(stack));

    expect(() => web.allowTo(database(stack, "sg-1", "sg-2"))).toThrow(
      "test/Web: 'target' must be a security group, or a database with exactly one",
    );
    expect(() => web.allowTo(new SecurityGroup(stack, "Group"))).toThrow("'port' must be given");
    expect(() => task(importedCluster(testStack())).allowTo("sg-1", 1)).toThrow(
      "'cluster' must have a known security group",
    );
  });
});

describe("allowTo in another stack than the cluster's", () => {
  it("keeps its rules there, and tells groups with the same address apart", () => {
    const own = testCluster(testStack());
    const cluster = imported(own);
    const web = task(cluster);
    for (const one of [own, cluster]) web.allowTo(new SecurityGroup(TerraformStack.of(one), "Group"), 5432);

    expect(rulesOf(cluster)).toHaveLength(4);
    expect(rulesOf(cluster)[0].security_group_id).toContain("data.terraform_remote_state.");
    expect(rulesOf(cluster)[0]).not.toHaveProperty("count");
    expect(rulesOf(own)).toEqual([]);
  });

  it("reads the agents' group from another project", () => {
    const cluster = MesosCluster.fromProject(testStack(), "Cluster", otherProject(testCluster));
    task(cluster).allowTo("sg-1", 5432);

    expect(rulesOf(cluster)[0].security_group_id).toMatch(/\.shared\.agent_group\b/);
  });

  it("gives way to the cluster's own rules, and refuses to repeat those of a third stack", () => {
    const declare = (inCluster: boolean) => {
      const own = testCluster(testStack());
      const [shop, blog] = [imported(own), imported(own, "blog")];
      for (const one of [shop, blog, ...(inCluster ? [own] : [])]) task(one).allowTo("sg-1", 5432);
      return rulesOf(shop);
    };

    expect(declare(true)).toMatchObject([{ count: 0 }, { count: 0 }]);
    expect(() => declare(false)).toThrow("must not repeat a rule of another stack, got that of blog/Web");
  });
});
