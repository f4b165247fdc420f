import { isProvisionerType } from "../../../../client/terraform/plan";
import { changesOf } from "../../../../cli/deploy/summary/changes";
import { TerraformVariable } from "cdktf";

import type { MesosClusterProps } from "../../../../lib/cluster/aws/cluster-props";
import { HostCluster } from "../../../../lib/cluster/hosts/host-cluster";
import type { HostClusterProps } from "../../../../lib/cluster/hosts/host-cluster-props";
import type { MesosCluster } from "../../../../lib/cluster/aws/mesos-cluster";
import { MesosTask } from "../../../../lib/workloads/mesos-task";
import { testCluster } from "../../../support/stacks";
import { itemsOf, planOf, summaryOf, synthesized, textOf } from "./plans";

function onAws(props: Partial<MesosClusterProps> = {}, add?: (cluster: MesosCluster) => unknown) {
  return synthesized((stack) => {
    const cluster = testCluster(stack, { agentCount: 2, ...props });
    add?.(cluster);
  });
}

describe("on AWS", () => {
  const TWO = onAws();
  const VOLUMES = onAws({}, (cluster) => {
    const volume = cluster.addVolume("data", { sizeGiB: 10 });
    cluster.addVolume("scratch", { sizeGiB: 5, agent: 2, deleteOnRemoval: true });
    cluster.addVolume("cache", { agent: 2, deleteOnRemoval: true });
    new MesosTask(cluster, "Db", {
      cluster,
      taskName: "db",
      image: "postgres:17",
      volumes: [{ volume, path: "/var/lib/postgresql/data" }],
    });
  });

  test("machines have the names of other commands", () => {
    expect(itemsOf(planOf(undefined, TWO), "machines")).toEqual([
      "create master-1: t3.small",
      "create agent-1: t3.large",
      "create agent-2: t3.large",
    ]);
    const plan = planOf(TWO, onAws({ agentCount: 1 }));
    expect(itemsOf(plan, "machines")).toEqual(["remove agent-2: t3.large; its tasks restart elsewhere"]);
    expect(itemsOf(plan, "data")).toEqual([
      "may-lose task files: whatever tasks on agent-2 store outside volumes",
    ]);
  });

  test("a group that AWS scales is one machine, which costs as much as its greatest size", () => {
    const group = (maxCount: number, agentType = "t3.large") =>
      onAws({}, (cluster) => cluster.addScalingGroup("Burst", { agentType, minCount: 1, maxCount }));
    const [added, grown] = [planOf(TWO, group(1)), planOf(group(1), group(3))];
    expect(itemsOf(added, "machines")).toEqual(["create agent-burst: 1 to 1 machines, scaled by AWS"]);
    expect(itemsOf(grown, "machines")).toEqual([
      "update agent-burst: 1 to 3 machines, before 1 to 1 machines",
    ]);
    const agent = summaryOf(planOf(TWO, onAws({ agentCount: 3 }))).cost?.difference ?? NaN;
    expect(summaryOf(added).cost?.difference).toBeCloseTo(agent, 1);
    expect(summaryOf(grown).cost?.difference).toBeCloseTo(2 * agent, 1);
  });

  test("a disk moves to a new agent, and its service waits", () => {
    const plan = planOf(VOLUMES, VOLUMES, { replace: /^aws_instance.*Agent1/ });
    expect(itemsOf(plan, "machines")).toEqual([
      "replace agent-1: t3.large; as requested; its tasks restart elsewhere",
    ]);
    expect(itemsOf(plan, "services")).toEqual([
      "restart db: down until agent-1, which has its volume, is ready",
    ]);
    expect(itemsOf(plan, "data")[0]).toBe(
      "move data: disk of 10 GiB; moves to the new agent-1, and its task waits for that",
    );
  });

  test("a folder goes with its agent", () => {
    const plan = planOf(VOLUMES, VOLUMES, { replace: /^aws_instance.*Agent2/ });
    expect(itemsOf(plan, "data")).toContain("delete cache: folder on agent-2; deleted with that machine");
    expect(itemsOf(plan, "services")).toEqual([]);
  });

  test("removed volumes are deleted, or kept as a snapshot", () => {
    expect(itemsOf(planOf(VOLUMES, TWO), "data")).toEqual([
      "delete cache: folder on agent-2",
      "keep data: as a snapshot, for which you pay; the disk of 10 GiB is deleted",
      "delete scratch: disk of 5 GiB; deleted without a snapshot",
    ]);
  });

  test("a renamed volume starts empty", () => {
    const named = (name: string) => onAws({}, (cluster) => cluster.addVolume(name, { sizeGiB: 10 }));
    expect(itemsOf(planOf(named("old"), named("fresh")), "data")).toEqual([
      expect.stringMatching(/^keep old: .*; no data goes to the new fresh$/),
    ]);
  });

  test("a destroy lists every resource but the guards, and does not warn of the masters", () => {
    const plan = planOf(VOLUMES, undefined);
    const { machines, services, data, others, warnings } = summaryOf(plan);
    const listed = [...machines, ...services, ...data].flatMap(({ addresses }) => addresses);
    expect([...listed, ...others.map(({ address }) => address)].sort()).toEqual(
      changesOf(plan.plan, plan.template)
        .flatMap(({ address, metadata }) => (metadata.isGuard ? [] : address))
        .sort(),
    );
    for (const { type } of others.filter((one) => !isProvisionerType(one.type)))
      expect(textOf(plan)).toContain(`destroy  ${type} `);
    expect(warnings).toEqual([]);
  });

  test("it warns if the masters lose their majority", () => {
    const three = onAws({ masterCount: 3 });
    const warnings = (...args: Parameters<typeof planOf>) => summaryOf(planOf(...args)).warnings;
    expect(warnings(three, three, { replace: /^aws_instance.*Master1/ })).toEqual([]);
    expect(warnings(three, three, { replace: /^aws_instance.*Master[12]/ })).toEqual([
      "2 of 3 masters of demo go down at once, so Mesos loses its majority and its data; change at most 1 at a time",
    ]);
    expect(warnings(TWO, TWO, { replace: /^aws_instance.*Master1/ })).toEqual([
      "the only master of demo is replaced, so all its services stop",
    ]);
    const resized = planOf(three, onAws({ masterCount: 3, masterType: "t3.large" }));
    expect(itemsOf(resized, "machines")[0]).toBe(
      "resize master-1: from t3.small to t3.large; stopped meanwhile",
    );
    expect(summaryOf(resized).warnings).toEqual([expect.stringMatching(/^3 of 3 masters .* its majority;/)]);
  });
});

describe("on hosts of your own", () => {
  const hosts = (...numbers: number[]) => numbers.map((number) => ({ host: `192.0.2.${number}` }));
  const BASE = {
    clusterName: "own",
    masters: hosts(1),
    agents: hosts(11, 12),
    ssh: { privateKeyFile: "/keys/own" },
  };
  const onHosts = (props: Partial<HostClusterProps> = {}, add?: (cluster: HostCluster) => unknown) =>
    synthesized((stack) => {
      const cluster = new HostCluster(stack, "Cluster", { ...BASE, ...props });
      add?.(cluster);
    });
  const TWO = onHosts();
  const machines = (...args: Parameters<typeof planOf>) => itemsOf(planOf(...args), "machines");

  test("a host with both roles is a master, whose tasks lose their files with it", () => {
    const both = onHosts({ agents: hosts(1, 11) });

    expect(machines(undefined, both)).toEqual(["set-up master-1: 192.0.2.1", "set-up agent-1: 192.0.2.11"]);
    expect(itemsOf(planOf(both, undefined), "data")).toEqual([
      expect.stringMatching(/tasks on master-1.*agent-1 store/),
    ]);
  });

  test("hosts are set up and cleaned, and cost nothing", () => {
    expect(machines(undefined, TWO)).toEqual([
      "set-up master-1: 192.0.2.1",
      "set-up agent-1: 192.0.2.11",
      "set-up agent-2: 192.0.2.12",
    ]);
    expect(machines(TWO, undefined)).toEqual([
      "clean master-1: 192.0.2.1",
      "clean agent-1: 192.0.2.11",
      "clean agent-2: 192.0.2.12",
    ]);
    expect(machines(TWO, onHosts({ agents: hosts(12, 13) }))).toEqual([
      "clean agent-1: 192.0.2.11; its tasks restart elsewhere",
      "set-up agent-2: 192.0.2.13",
    ]);
    expect(summaryOf(planOf(undefined, TWO)).cost).toBeNull();
  });

  test("a host whose setup has failed is set up again", () => {
    expect(machines(TWO, TWO, { tainted: /Master1_Node/ })).toEqual(["set-up master-1: 192.0.2.1"]);
    expect(machines(TWO, TWO, { tainted: /12_Node/ })).toEqual(["set-up agent-2: 192.0.2.12"]);
  });

  test("a host that is gone is not cleaned", () => {
    expect(machines(TWO, onHosts({ agents: hosts(11), gone: ["192.0.2.12"] }))).toEqual([
      expect.stringMatching(/^forget agent-2: 192.0.2.12; not contacted/),
    ]);
  });

  test("a host with a name moves", () => {
    const at = (host: string) => onHosts({ agents: [{ name: "nas", host }] });
    expect(machines(at("192.0.2.11"), at("192.0.2.21"))).toEqual([
      "update agent-1: new address 192.0.2.21, before 192.0.2.11",
    ]);
  });

  test("people read the own name of a host, and JSON has it beside the number", () => {
    const plan = planOf(undefined, onHosts({ agents: [{ name: "nas", host: "192.0.2.11" }] }));

    expect(textOf(plan)).toMatch(/set up +nas +192\.0\.2\.11/);
    expect(summaryOf(plan).machines.at(-1)).toMatchObject({ name: "agent-1", ownName: "nas" });
  });

  test("it warns if the masters lose their majority", () => {
    const plan = planOf(onHosts({ masters: hosts(1, 2, 3) }), onHosts({ masters: hosts(1, 4, 5) }));
    expect(itemsOf(plan, "machines")[0]).toBe("replace master-2: 192.0.2.2 is cleaned, 192.0.2.4 is set up");
    expect(summaryOf(plan).warnings).toEqual([expect.stringMatching(/^2 of 3 masters of own/)]);
  });

  test("a volume is kept unless it may be deleted, and stays when its host is set up again", () => {
    const withVolumes = (instanceId?: string) =>
      onHosts({ agents: [{ host: "192.0.2.11", instanceId }] }, (cluster) => {
        cluster.addVolume("cache", { deleteOnRemoval: true });
        const volumes = [{ volume: cluster.addVolume("data"), path: "/var/lib/postgresql/data" }];
        new MesosTask(cluster, "Db", { cluster, taskName: "db", image: "postgres:17", volumes });
      });
    expect(itemsOf(planOf(withVolumes(), undefined), "data").slice(0, 2)).toEqual([
      "delete cache: folder on agent-1",
      "keep data: folder on agent-1; stays in /var/lib/cdktf-mesos-volumes/own/data",
    ]);
    const again = planOf(withVolumes(), withVolumes("2"));
    expect(itemsOf(again, "services")).toEqual([
      "restart db: down while the host of its volume is set up again",
    ]);
    expect(itemsOf(again, "data")).toEqual([expect.stringMatching(/^may-lose task files/)]);
  });

  test("a sensitive address is not shown", () => {
    const template = synthesized((stack) => {
      const host = new TerraformVariable(stack, "secret", { sensitive: true }).stringValue;
      new HostCluster(stack, "Cluster", { ...BASE, masters: [{ host }] });
    });
    const plan = planOf(undefined, template, { variables: { secret: ["", "secret.example.com"] } });
    expect(itemsOf(plan, "machines")[0]).toBe("set-up master-1: (sensitive)");
    expect(JSON.stringify(summaryOf(plan))).not.toContain("secret.example.com");
  });
});

test("the attributes of a machine are named with their old and new values, unless these are sensitive or long", () => {
  const tags = { Name: "demo-agent-1", "cdktf-mesos:cluster": "demo" };
  const values = (word: string) => ({
    tags,
    instance_type: "t3.large",
    ami: `ami-${word}`,
    key_name: word,
    user_data: word,
  });
  const machines = (actions: string[]) => {
    const paths = [["ami"], ["key_name"], ["user_data"]];
    const change = {
      actions,
      before: values("a"),
      after: values("b"),
      after_sensitive: { key_name: true },
      replace_paths: paths,
    };
    const plan = { resource_changes: [{ address: "aws_instance.Agent1", type: "aws_instance", change }] };
    return itemsOf({ plan, template: {} }, "machines");
  };
  const changes = "ami from ami-a to ami-b, new key_name, new user_data";
  expect(machines(["update"])).toEqual([`update agent-1: ${changes}; keeps running`]);
  expect(machines(["delete", "create"])).toEqual([`replace agent-1: t3.large; ${changes}`]);
});
