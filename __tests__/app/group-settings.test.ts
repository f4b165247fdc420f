import { Instance } from "@cdktf/provider-aws/lib/instance";

import { MesosStack, readContext, SockShopStack, StateLocation } from "../../lib/app/index";
import { readSettings } from "../../lib/app/settings/read-settings";
import { definitionsOf } from "../support/connecting";
import { testApp } from "../support/stacks";
import { type Block, configurationOf, resourcesOf } from "../support/template";

const GROUPS = {
  Spot: { agentType: "m7i.large", agentCount: 2, spot: true },
  Big: { agentType: "m7i.4xlarge", agentCpus: 12, agentMemoryMiB: 48_000 },
};

const readGroups = (agentGroups: unknown) => readContext({}, { agentGroups }).groups;

describe("context.agentGroups", () => {
  it("adds agents to the cluster, and lets replicas of the shop spread over them", () => {
    const [app, state] = [testApp(), StateLocation.from("/", undefined)];
    const settings = readSettings({}, { copies: 6 });
    const groups = readGroups(GROUPS);
    const mesos = new MesosStack(app, "mesos", settings, state, {}, { groups });
    const shop = new SockShopStack(app, "sock-shop", settings, state, groups);

    expect(
      resourcesOf(mesos, Instance)
        .map(({ tags, instance_type: type }) => `${tags.Name} ${type}`)
        .sort(),
    ).toEqual([
      ...[1, 2, 3].map((number) => `sock-shop-agent-${number} t3.large`),
      "sock-shop-agent-big-1 m7i.4xlarge",
      ...[1, 2].map((number) => `sock-shop-agent-spot-${number} m7i.large`),
      "sock-shop-master-1 t3.small",
    ]);
    expect(configurationOf(mesos).output.cluster.value).toMatchObject({ agent_count: 3 });
    expect(configurationOf(mesos).output.cluster.value.agents).toHaveLength(6);
    const [frontEnd] = Object.entries(
      configurationOf(shop).resource.null_resource as Record<string, Block>,
    ).flatMap(([id, block]) => (id.includes("FrontEnd") ? [block] : []));
    expect(definitionsOf(frontEnd).split("\n")).toHaveLength(6);
  });

  it("names the group that a cluster refuses", () => {
    const [app, state, settings] = [testApp(), StateLocation.from("/", undefined), readSettings({})];
    const groups = readGroups({ Big: { agentType: "m7i.large", agentCount: 0 } });

    expect(() => new MesosStack(app, "mesos", settings, state, {}, { groups })).toThrow(
      "context.agentGroups.Big in cdktf.json: mesos/Cluster: 'agentCount' must be",
    );
  });

  it("may be missing", () => {
    expect(readGroups(undefined)).toEqual({});
  });

  it.each<[unknown, string]>([
    [[], "agentGroups in cdktf.json must be an object with a group by each name, got []"],
    [{ Big: {} }, "agentGroups.Big in cdktf.json must be an object with agentType,"],
    [
      { Big: { agentType: 1 } },
      "agentGroups.Big.agentType in cdktf.json must be an instance type like m7i.large, got 1",
    ],
    [
      { Big: { agentType: "m7i.large", agentCount: "2" } },
      'agentGroups.Big.agentCount in cdktf.json must be a whole number, got "2"',
    ],
    [{ Big: { agentType: "m7i.large", count: 2 } }, "agentGroups.Big.count in cdktf.json is not a key"],
    [
      { Big: { agentType: "m7i.large", agentCpus: 2 } },
      "agentGroups.Big in cdktf.json must be an object with both agentCpus and agentMemoryMiB, or neither",
    ],
  ])("refuses %j", (groups, refusal) => {
    expect(() => readGroups(groups)).toThrow(`context.${refusal}`);
  });
});
