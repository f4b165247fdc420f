import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformOutput, TerraformStack } from "cdktf";

import {
  type AgentGroupProps,
  MesosCluster,
  type MesosClusterProps,
  Network,
  type NetworkProps,
  WeaveNetwork,
} from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { stopInstance } from "../../simulation/aws/provider";
import { outdatedMachines, targetsBesideSubnets } from "../../client/cluster/machines/outdated";
import { readStack } from "../../client/stacks/stack-files";
import {
  describeTerraform,
  type Json,
  type StackFolder,
  type TerraformProject,
  type TerraformRun,
  terraformProject,
} from "../support/terraform";

type Shape = Partial<
  Pick<MesosClusterProps, "masterCount" | "masterType" | "agentCount" | "agentType" | "keyName">
> & {
  /** Range of the tasks' addresses. */
  readonly weave?: string;
  readonly network?: Omit<NetworkProps, "networkName">;
  /** Properties of a group of agents. */
  readonly group?: Partial<AgentGroupProps>;
};

/** A stack of a user's own; the machines are records, nobody logs in to them. */
function declare(
  project: TerraformProject,
  name: string,
  { weave, network, group, ...shape }: Shape,
): StackFolder {
  const { privateKeyFile } = storedKeyPair(project.directory, "");
  project.synth((app) => {
    const stack = new TerraformStack(app, name);
    new AwsProvider(stack, "Aws", { region: "eu-west-1" });
    new NullProvider(stack, "Null");
    const cluster = new MesosCluster(stack, "Cluster", {
      clusterName: name,
      network: new Network(stack, "Network", { networkName: name, ...network }),
      agentCount: 2,
      keyName: "demo",
      ssh: { privateKeyFile },
      adminCidrs: ["203.0.113.7/32"],
      weave: weave === undefined ? undefined : new WeaveNetwork(stack, "Weave", { ipRange: weave }),
      ...shape,
    });
    if (group !== undefined) cluster.addAgentGroup("Big", { agentType: "m7i.large", ...group });
    new TerraformOutput(stack, "outdated", { value: cluster.outdatedMachines });
  });
  return project.stack(name);
}

/** Makes all machines and the records beside them; with targets, the resources that would log in to machines are left out. */
async function launch(stack: StackFolder): Promise<string[]> {
  const changes: { address: string; type: string }[] = (await stack.planJson()).resource_changes;
  const machines = changes.filter(({ type }) => type === "aws_instance").map(({ address }) => address);
  const records = changes.map(({ address }) => address).filter((address) => address.includes("WeaveRange"));
  const targets = [...machines, ...records].map((address) => `-target=${address}`);
  const { code, output } = await stack.apply(...targets);
  if (code !== 0) throw new Error(output);
  return machines;
}

/** Terraform's output as one line. */
function oneLine({ code, output }: TerraformRun): { code: number; output: string } {
  return { code, output: output.replace(/[\s│╷╵]+/g, " ") };
}

const refusedWith = (error: string) => ({ code: 1, output: expect.stringContaining(error) as string });

describeTerraform("a live cluster in a stack of your own", () => {
  let project: TerraformProject;
  let masters: string[];
  let agents: string[];

  const three = (shape: Shape = {}) => declare(project, "three", { masterCount: 3, ...shape });
  const plan = async (stack: StackFolder, ...args: string[]) => oneLine(await stack.plan(...args));

  beforeAll(async () => {
    project = await terraformProject();
    const machines = await launch(three());
    masters = machines.filter((address) => address.includes("Masters"));
    agents = machines.filter((address) => address.includes("Agents"));
    expect([masters.length, agents.length]).toEqual([3, 2]);
    await launch(declare(project, "one", { masterType: "m5.large" }));
  });
  afterAll(() => project.close());

  /** As a version without the record left the state. */
  async function forgetRecord(stack: StackFolder): Promise<void> {
    const [record = ""] = Object.keys(await stack.resources()).filter((name) => name.includes("MasterCount"));
    expect(await stack.forget(record)).toMatchObject({ code: 0 });
  }

  const countRefusal = (stack: string, declared: number, deployed: number) =>
    `${stack}/Cluster: 'masterCount' is ${declared}, but the cluster has ${deployed}, and a deploy cannot ` +
    `change the number of masters. Set it: "masterCount": ${deployed} (in the demo shop: in "context" of cdktf.json).`;

  it.each([
    ["forgotten", undefined, 1],
    ["lowered", 1, 1],
    ["raised", 5, 5],
  ])("refuses every plan in which the number of masters is %s", async (_, masterCount, declared) => {
    expect(await plan(three({ masterCount }))).toEqual(refusedWith(countRefusal("three", declared, 3)));
    expect(oneLine(await three({ masterCount }).apply(`-target=${agents[0]}`))).toMatchObject({ code: 1 });
  });

  it("does so also with the state of a version that recorded nothing", async () => {
    const stack = three();
    await forgetRecord(stack);

    expect(await plan(three({ masterCount: 1 }))).toEqual(refusedWith(countRefusal("three", 1, 3)));
    expect(await plan(three({ masterCount: 5 }))).toEqual(refusedWith(countRefusal("three", 5, 3)));
    expect(await plan(three())).toMatchObject({ code: 0 });
    const one = declare(project, "one", { masterType: "m5.large" });
    await forgetRecord(one);
    expect(await plan(declare(project, "one", { masterType: "m5.large", masterCount: 3 }))).toEqual(
      refusedWith(countRefusal("one", 3, 1)),
    );
  });

  it("refuses another range for the tasks, which new machines could not share with the others", async () => {
    const refusal =
      "three/Cluster: 'weave.ipRange' is 10.64.0.0/12, but the tasks of the cluster have addresses in 10.32.0.0/12";

    expect(await plan(three({ weave: "10.64.0.0/12" }))).toEqual(refusedWith(refusal));
    expect(await plan(three({ weave: "10.32.0.0/12" }))).toMatchObject({ code: 0 });
  });

  it("completes a first deploy in which machines failed, also without a record", async () => {
    const [failed] = project.cloud
      .objects("aws_instance")
      .filter(({ tags }) => JSON.stringify(tags).includes("three-master-2"));
    const other = project.cloud
      .objects("aws_instance")
      .filter(({ tags }) => JSON.stringify(tags).includes("three-master-3"));
    for (const machine of [failed, ...other]) project.cloud.remove("aws_instance", machine?.id ?? "");

    expect(await plan(three())).toMatchObject({ code: 0 });
    await launch(three());
  });

  describe("whose masters are replaced", () => {
    const machineIds = async () => {
      const resources = await three().resources();
      return masters.map((address) => resources[address].id as string);
    };
    const replace = async (...addresses: string[]) =>
      oneLine(
        await three().apply(...addresses.flatMap((address) => [`-target=${address}`, `-replace=${address}`])),
      );

    it("keeps all of them when two would go at once", async () => {
      const before = await machineIds();

      expect(await replace(...masters.slice(0, 2))).toEqual(
        refusedWith(
          "of 3 masters at most 1 may be missing at a time, but these would be: master-1 master-2.",
        ),
      );
      expect(await machineIds()).toEqual(before);
    });

    it("lets one go, and the next one only once the first is back", async () => {
      const [first, second] = await machineIds();

      expect(await replace(masters[0] ?? "")).toMatchObject({ code: 0 });
      expect(await replace(masters[1] ?? "")).toEqual(
        refusedWith("master-2 stays: of 3 masters at most 1 may be missing"),
      );
      const ids = await machineIds();
      expect(ids[0]).not.toBe(first);
      expect(ids[1]).toBe(second);
    });

    it("recreates any number of masters that are gone", async () => {
      for (const id of (await machineIds()).slice(0, 2)) project.cloud.remove("aws_instance", id);

      expect(await launch(three())).toEqual(expect.arrayContaining(masters));
    });
  });

  it("keeps its machines when the key pair changes", async () => {
    const { resource_changes: changes } = await three({ keyName: "other" }).planJson();

    expect(
      changes.filter(
        ({ type, change }: { type: string; change: { actions: string[] } }) =>
          type === "aws_instance" && change.actions.join() !== "no-op",
      ),
    ).toEqual([]);
  });

  it("refuses another type for all agents, and accepts it for one at a time", async () => {
    const other = three({ agentType: "m5.xlarge" });

    expect(await plan(other)).toEqual(
      refusedWith(
        `three/Cluster: 'agentType' is "m5.xlarge", but the live machines have the type "t3.large". All agents would stop at once`,
      ),
    );
    for (const agent of agents) {
      expect(await other.apply(`-target=${agent}`, `-replace=${agent}`)).toMatchObject({ code: 0 });
    }
    expect((await other.resources())[agents[1] ?? ""].instance_type).toBe("m5.xlarge");
    expect(await plan(other)).toMatchObject({ code: 0 });
  });

  it("refuses another type for several masters", async () => {
    expect(await plan(three({ agentType: "m5.xlarge", masterType: "m5.large" }))).toEqual(
      refusedWith(
        `three/Cluster: 'masterType' is "m5.large", but the live machines have the type "t3.small".`,
      ),
    );
  });

  it("resizes a single master on request, and never to the default", async () => {
    expect(await plan(declare(project, "one", { masterType: "m5.xlarge" }))).toMatchObject({ code: 0 });
    expect(await plan(declare(project, "one", {}))).toEqual(
      refusedWith(
        `one/Cluster: 'masterType' is not set, and its default "t3.small" would replace the "m5.large" of the live master. ` +
          `To keep the type, set it: "masterType": "m5.large"`,
      ),
    );
  });

  it("refuses another address for a master, which all machines know", async () => {
    expect(await plan(three({ network: { zones: 3 } }))).toEqual(
      refusedWith("three/Cluster: a master would get another address, but all machines know the masters by"),
    );
  });

  describe("whose agents have other places or prices than declared", () => {
    const zones = ["eu-west-1a", "eu-west-1b"];
    const moved = (shape: Shape = {}) => declare(project, "moved", { agentCount: 4, ...shape });
    const before = { network: { zones: 1 }, group: { spot: true } };
    const after = { network: { availabilityZones: zones }, group: { spot: false } };
    /** Actions for each machine and subnet that a plan changes. */
    const changes = ({ resource_changes: all }: Json) =>
      all
        .filter(
          ({ type, change }: Json) => /_(instance|subnet)$/.test(type) && change.actions.join() !== "no-op",
        )
        .map(({ type, change }: Json) => `${change.actions.join()} ${type}`);
    const replacing = async (stack: StackFolder, targets: string[] = []) => {
      const agents = Object.keys(await stack.resources()).filter((one) => /aws_instance.*Agent/.test(one));
      return { agents, plan: await stack.planJson(...agents.map((one) => `-replace=${one}`), ...targets) };
    };

    it("keeps them, and names them for sock-shop renew", async () => {
      await launch(moved(before));
      const planned = await moved(after).planJson();
      const { plan: renewed } = await replacing(moved(after));
      const spot = project.cloud.objects("aws_instance").find((one) => one.instance_lifecycle === "spot");

      expect(() => stopInstance(project.cloud, String(spot?.id))).toThrow("You can't stop the Spot Instance");
      expect(changes(planned)).toEqual(["create aws_subnet"]);
      expect(outdatedMachines(renewed).map(({ name, differences }) => [name, ...differences])).toEqual([
        ["agent-2", expect.stringMatching(/^subnet subnet-\w+, now a new one$/)],
        ["agent-4", expect.stringMatching(/^subnet subnet-\w+, now a new one$/)],
        ["agent-big-1", "spot instance, now on demand", "older scripts or settings for the boot"],
      ]);
    });

    it("keeps a subnet until they have left it", async () => {
      const { agents } = await replacing(moved(after));
      const limits = agents.map((one) => `-target=${one}`);
      expect(await moved(after).apply(...agents.map((one) => `-replace=${one}`), ...limits)).toMatchObject({
        code: 0,
      });
      const fewer = moved({ ...after, network: { zones: 1 } });

      expect(await plan(fewer)).toEqual(
        refusedWith(
          "moved/Network: these agents are in subnets that the network no longer has: agent-2, agent-4. " +
            "Move them first, one after another: npx cdktf-mesos renew.",
        ),
      );
      const { plan: renewed } = await replacing(fewer);
      const targets = targetsBesideSubnets(renewed, readStack(fewer.directory)).map(
        (one) => `-target=${one}`,
      );
      const [, second = ""] = agents;
      expect(changes(await fewer.planJson(`-replace=${second}`, ...targets))).toEqual([
        "delete,create aws_instance",
      ]);
      expect(
        await fewer.apply(...[second, agents[3]].map((one) => `-replace=${one}`), ...limits),
      ).toMatchObject({
        code: 0,
      });
      expect(changes(await fewer.planJson())).toEqual(["delete aws_subnet"]);
    });

    it.each([
      [
        { cidr: "10.0.0.0/17" },
        `moved/Network: 'cidr' is "10.0.0.0/17", but machines are in a VPC with "10.0.0.0/16"`,
      ],
      [
        { availabilityZones: ["eu-west-1c"] },
        `names eu-west-1c, but this subnet of the cluster is in eu-west-1a, and a live subnet cannot move.`,
      ],
    ])("refuses to replace the network under them with %j", async (network, refusal) => {
      expect(await plan(moved({ ...after, network: { zones: 1, ...network } }))).toEqual(
        refusedWith(refusal),
      );
    });
  });

  it("is destroyed by a saved plan", async () => {
    const stack = declare(project, "saved", { masterCount: 3 });
    await launch(stack);
    expect(await stack.plan("-destroy", "-out=all.plan")).toMatchObject({ code: 0 });

    expect(await stack.apply("all.plan")).toMatchObject({ code: 0 });
    expect(await stack.resources()).toEqual({});
  });

  it("is destroyed whatever is declared", async () => {
    expect(await three({ masterCount: undefined }).destroy()).toMatchObject({ code: 0 });
    expect(await declare(project, "one", {}).destroy()).toMatchObject({ code: 0 });
    expect(await declare(project, "moved", {}).destroy()).toMatchObject({ code: 0 });
    expect(project.cloud.objects()).toEqual([]);
  });
});
