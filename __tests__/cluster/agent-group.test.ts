import { Instance } from "@cdktf/provider-aws/lib/instance";
import { Testing } from "cdktf";
import type { AgentGroupProps } from "../../lib/cluster/aws/agent-group";
import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../lib/task/properties/mesos-task-props";
import { SockShop } from "../../lib/sock-shop/sock-shop";
import { userDataFiles } from "../../client/stacks/user-data";
import { definitionsOf } from "../support/connecting";
import { testCluster, testStack } from "../support/stacks";
import { type Block, configurationOf, resourcesById } from "../support/template";

const BIG: AgentGroupProps = { agentType: "m7i.2xlarge", agentCount: 2 };

function clusterWith(props: Partial<AgentGroupProps> = {}) {
  const stack = testStack();
  const cluster = testCluster(stack, { agentCount: 2 });
  cluster.addAgentGroup("Big", { ...BIG, ...props });
  const task = (more: Partial<MesosTaskProps>) =>
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", ...more });
  return { stack, cluster, task };
}

/** Resources that an agent offers to tasks. */
function offered({ user_data_base64: userData }: Block): string | undefined {
  const settings = userDataFiles(userData).find(({ path }) => path.endsWith("/node.env"))?.content;
  return /MESOS_RESOURCES="(.*)"/.exec(settings ?? "")?.[1];
}

describe("a group of agents", () => {
  it("has its own type and number, and a resource that only its agents offer", () => {
    const { stack } = clusterWith({ spot: true });
    const machines = Object.values(resourcesById(stack, Instance)).filter(({ tags }) =>
      /agent/.test(tags.Name),
    );

    expect(
      machines.map((block) => [
        block.tags.Name,
        block.instance_type,
        block.instance_market_options,
        offered(block),
      ]),
    ).toEqual([
      [
        "demo-agent-1",
        "t3.large",
        undefined,
        "cpus:2;mem:6144;ports:[80-80,31000-32000];spread:[0-999999];format-7:1",
      ],
      [
        "demo-agent-2",
        "t3.large",
        undefined,
        "cpus:2;mem:6144;ports:[80-80,31000-32000];spread:[0-999999];format-7:1",
      ],
      [
        "demo-agent-big-1",
        "m7i.2xlarge",
        { market_type: "spot" },
        "cpus:8;mem:27648;ports:[80-80,31000-32000];spread:[0-999999];format-7:1;group-Big:1",
      ],
      ["demo-agent-big-2", "m7i.2xlarge", { market_type: "spot" }, expect.stringMatching(/;group-Big:1$/)],
    ]);
  });

  it("leaves every resource of the other machines as it is", () => {
    const { stack } = clusterWith();
    const alone = testStack();
    testCluster(alone, { agentCount: 2 });
    const [before, after] = [alone, stack].map((one) => JSON.parse(Testing.synth(one)).resource) as [
      Block,
      Block,
    ];

    for (const type of Object.keys(before)) {
      for (const [id, block] of Object.entries(before[type] as Block)) {
        // The record keeps its input, and only gets a check of the group's type.
        if (/Join_Ready|Join_NodeJs|Teardown_Agents|MasterCount_Record/.test(id)) continue;
        expect(after[type][id]).toEqual(block);
      }
    }
  });

  it("belongs to the cluster that must be ready, and is drained before a machine goes", () => {
    const { stack, cluster } = clusterWith();
    const { resource } = configurationOf(stack);
    const ready = Object.entries<Block>(resource.null_resource).find(([id]) =>
      id.includes("Join_Ready"),
    )?.[1];
    const drained = Object.entries<Block>(resource.terraform_data).find(([id]) =>
      id.includes("Teardown_Agents"),
    )?.[1];

    expect(cluster.agentCount).toBe(4);
    expect(ready?.provisioner[1]["remote-exec"].inline.at(-1)).toMatch(/ 4 1$/);
    expect(ready?.depends_on.filter((id: string) => /Join_BigAgent\d/.test(id))).toHaveLength(2);
    expect(Object.keys(ready?.triggers)).toEqual([
      "agent_1",
      "agent_2",
      "agent_3",
      "agent_4",
      "master_1",
      "reboots",
    ]);
    expect(Object.keys(drained?.for_each)).toEqual(["1", "2", "Big-1", "Big-2"]);
  });

  it("runs the tasks that name it", () => {
    const { stack, task } = clusterWith();
    task({ agentGroup: "Big" });
    const [web]: Block[] = resourcesOfTask(stack);

    expect(JSON.parse(definitionsOf(web)).resources).toContainEqual({
      name: "group-Big",
      type: "SCALAR",
      scalar: { value: 0.001 },
    });
  });

  it("counts for services that run on every agent", () => {
    const { stack, cluster } = clusterWith();
    new SockShop(stack, "SockShop", { cluster });
    const [router]: Block[] = resourcesOfTask(stack, "EdgeRouter");

    expect(definitionsOf(router).split("\n")).toHaveLength(4);
  });

  it("is refused once there are tasks", () => {
    const { cluster, task } = clusterWith();
    task({});

    expect(() => cluster.addAgentGroup("Small", BIG)).toThrow(
      'before the first task, got "Small" after "web"',
    );
  });

  it("needs a unique name, ignoring case", () => {
    const { cluster } = clusterWith();

    expect(() => cluster.addAgentGroup("big", BIG)).toThrow(`got "big" beside "Big"; use another`);
    expect(() => cluster.addAgentGroup("Agents", BIG)).toThrow(`got "Agents" beside "Agents"; use another`);
  });

  it.each([
    ["Big group", {}, `'groupName' must be at most 20 letters and digits that begin with a letter`],
    ["Arm", { agentType: "t4g.large" }, "'agentType' must be an x86-64 instance type"],
    ["None", { agentCount: 0 }, "'agentCount' must be"],
    ["Nowhere", { subnetIds: [] }, "'subnetIds' must name a subnet, got []"],
  ])("is refused as %s", (name, props, refusal) => {
    const cluster = testCluster(testStack(), {});

    expect(() => cluster.addAgentGroup(name, { ...BIG, ...props })).toThrow(refusal);
  });

  it.each([
    [{ agentGroup: "Bigg" }, `'agentGroup' must be a group of the cluster, "Big", got "Bigg"`],
    [{ agentGroup: "a b" }, "'agentGroup' must be at most 20 letters and digits"],
  ])("must be named correctly by a task, which is refused with %j", (props, refusal) => {
    expect(() => clusterWith().task(props)).toThrow(refusal);
  });

  it("must have room for its tasks, and may be the only one with room", () => {
    const large = { memoryMiB: 20_000 };
    const fits = clusterWith();
    fits.task(large);
    const full = clusterWith({ agentCount: 1 });
    full.task({ ...large, agentGroup: "Big", replicas: 2 });

    expect(() => Testing.synth(fits.stack, true)).not.toThrow();
    expect(() => Testing.synth(full.stack, true)).toThrow(
      /27648 MiB of 1 agent of the group "Big"; use fewer/,
    );
  });
});

function resourcesOfTask(stack: Parameters<typeof configurationOf>[0], name = "Web"): Block[] {
  const { null_resource: all } = configurationOf(stack).resource;
  return Object.entries<Block>(all).flatMap(([id, block]) => (id.includes(name) ? [block] : []));
}
