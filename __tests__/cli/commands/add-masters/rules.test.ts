import { Testing } from "cdktf";
import {
  type Growth,
  growthOf,
  needsPairing,
  requireNewHosts,
} from "../../../../cli/commands/add-masters/rules";
import { resourcesOf, type Template } from "../../../../client/stacks/template";
import type { Plan } from "../../../../client/terraform/plan";
import { refuseRemovedMachines } from "../../../../client/terraform/removed-machines";
import { testCluster, testStack } from "../../../support/stacks";

function declare(masterCount: number): Template {
  const stack = testStack();
  testCluster(stack, { masterCount, agentCount: 1 });
  Testing.synth(stack);
  return stack.toTerraform() as Template;
}

const [ONE, THREE] = [declare(1), declare(3)];
const RECORD = resourcesOf(THREE, "terraform_data").find(({ id }) => id.includes("MasterCount"));
const resource = (address = "", values = {}) => ({ address, values, mode: "managed", type: "" });
const grow = (template: Template, live: number) =>
  growthOf(template, "test/Cluster", [resource(RECORD?.address, { input: { master_count: live } })]);
const GROWTH = grow(THREE, 1) as Growth;

const planOf = (actions: Record<string, string>, action_reason?: string): Plan => ({
  resource_changes: Object.entries(actions).map(([address, one]) => ({
    address,
    action_reason,
    change: { actions: one.split(",") },
  })),
});

describe("the way from one master to three", () => {
  it("is named by the refusal of a deploy, and only then can a variable lift that", () => {
    expect(JSON.stringify(RECORD?.args.lifecycle)).toContain("npx cdktf-mesos add-masters");
    expect(THREE.variable?.mesos_growing_cluster).toMatchObject({ default: "" });
    expect(JSON.stringify(ONE)).not.toContain("mesos_growing_cluster");
  });

  it("creates the machines before any of them joins", () => {
    expect(GROWTH.machines.filter((one) => /^aws_instance.*Master/.test(one))).toHaveLength(3);
    expect(GROWTH.machines.join()).not.toContain("Join");
    expect(`${GROWTH.second} ${GROWTH.third}`).toMatch(/Join_Master2.* .*Join_Master3/);
  });

  it("refuses other numbers, and a state without a record", () => {
    expect(() => grow(ONE, 1)).toThrow("must declare 3 masters, got 1");
    expect(() => grow(declare(5), 3)).toThrow("must declare 3 masters, got 5");
    expect(() => grow(THREE, 5)).toThrow("must have 1 master, got 5");
    expect(() => growthOf(THREE, "test/Cluster", [])).toThrow("deploy once with one master");
  });

  it("is over once the record is being replaced", () => {
    expect(grow(THREE, 3)).toBeUndefined();
    expect(growthOf(THREE, "test/Cluster", [resource(GROWTH.third)])).toBeUndefined();
  });

  it("accepts only new hosts, after the live master", () => {
    const check =
      (declared: string, live = "a") =>
      () =>
        requireNewHosts(
          { masters: [...live], agents: [...live, "x"] },
          { masters: [...declared], agents: [] },
        );

    expect(check("abc")).not.toThrow();
    expect(check("abc", "abc")).not.toThrow();
    expect(check("bac")).toThrow("the first master must stay a, got b");
    expect(check("abx")).toThrow("new masters must be new hosts, got the live agent x");
  });

  it.each([
    ["at first", 1, "create", "create", true],
    ["after a kill during the second master's join", 3, "delete,create", "create", true],
    ["after the first master has gone back", 1, "no-op", "create", true],
    ["after the second has joined", 3, "no-op", "create", false],
    ["after the third has begun", 3, "delete,create", "delete,create", false],
  ])("knows whether to copy the registry %s", (_, known, second, third, copies) => {
    expect(needsPairing(planOf({ [GROWTH.second]: second, [GROWTH.third]: third }), GROWTH, known)).toBe(
      copies,
    );
  });

  it.each([
    "aws_instance.Agent1_AB",
    'terraform_data.Mesos_AgentRemoval_AB["x"]',
    "terraform_data.Mesos_Master1Removal_AB",
  ])("refuses a plan that also removes %s", (address) => {
    expect(() => refuseRemovedMachines(planOf({ [address]: "delete" }), /Master[23]/)).toThrow(address);
    expect(() => refuseRemovedMachines(planOf({ [address]: "update" }))).not.toThrow();
    expect(() =>
      refuseRemovedMachines(planOf({ [address]: "delete,create" }, "replace_because_tainted")),
    ).not.toThrow();
  });
});
