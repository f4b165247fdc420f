import { gzipSync } from "node:zlib";

import type { Plan, Values } from "../../../../client/terraform/plan";
import { nextMachines, outdatedMachines } from "../../../../client/cluster/machines/outdated";
import { refreshAdvice } from "../../../../client/cluster/machines/scaling-groups";

const SCRIPT = "echo new\n".repeat(9);
const DECLARED = {
  instance_type: "m7i.large",
  ami: "ami-2",
  root_block_device: [{ volume_size: 80 }],
  user_data_base64: gzipSync(SCRIPT).toString("base64"),
};

/** A plan that replaces machines, each with the given old values. */
function plan(machines: Readonly<Record<string, Values>>): Plan {
  return {
    resource_changes: Object.entries(machines).map(([name, before]) => {
      const tags = { Name: `shop-${name}`, "cdktf-mesos:cluster": "shop" };
      return {
        address: `aws_instance.${name}`,
        change: {
          actions: ["delete", "create"],
          before: { tags, ...DECLARED, ...before },
          after: { tags, ...DECLARED },
        },
      };
    }),
  };
}

const names = (machines: readonly { readonly name: string }[]) => machines.map(({ name }) => name);

describe("machines that are out of date", () => {
  it("have a smaller root disk than declared, but not a larger one", () => {
    const disk = (volume_size: number) => ({ root_block_device: [{ volume_size }] });

    expect(outdatedMachines(plan({ "agent-1": disk(50), "agent-2": disk(100) }))).toMatchObject([
      { name: "agent-1", differences: ["root disk 50 GiB, now 80 GiB"] },
    ]);
  });

  it("are not those whose user-data is only compressed in another way", () => {
    const gzipped = (text: string, level: number) => ({
      user_data_base64: gzipSync(text, { level }).toString("base64"),
    });

    const found = outdatedMachines(
      plan({ "agent-1": gzipped(SCRIPT, 0), "agent-2": gzipped(`${SCRIPT}!`, 9) }),
    );

    expect(names(found)).toEqual(["agent-2"]);
  });

  it("differ in type, image or user-data, and are listed in the order in which they are replaced", () => {
    const found = outdatedMachines(
      plan({
        "master-2": { ami: "ami-1" },
        "agent-10": { user_data_base64: "old" },
        "agent-9": { instance_type: "t3.large", ami: "ami-1" },
        "agent-1": {},
      }),
    );

    expect(found.map(({ name, differences }) => [name, differences])).toEqual([
      ["agent-9", ["type t3.large, now m7i.large", "image ami-1, now ami-2"]],
      ["agent-10", ["older scripts or settings for the boot"]],
      ["master-2", ["image ami-1, now ami-2"]],
    ]);
  });

  it("exclude other clusters' machines, and those that are added or removed", () => {
    const [change] = plan({ "agent-1": { ami: "ami-1" } }).resource_changes ?? [];
    const {
      address,
      change: { actions, before, after },
    } = change as NonNullable<typeof change>;
    const others = [
      { address, change: { actions, before: null, after } },
      { address, change: { actions, before, after: null } },
      { address, change: { actions, before: { ...before, tags: { Name: "web" } }, after } },
      { address: "aws_eip.x", change: { actions, before, after } },
    ];

    expect(outdatedMachines({ resource_changes: others })).toEqual([]);
  });

  it("are replaced one at a time", () => {
    const found = outdatedMachines(plan({ "agent-1": { ami: "ami-1" }, "agent-2": { ami: "ami-1" } }));

    expect(names(nextMachines(found))).toEqual(["agent-1"]);
  });

  it("begin with the first of each kind whose type has changed, as Terraform refuses every plan without them", () => {
    const old = { instance_type: "t3.large" };
    const found = outdatedMachines(
      plan({
        "agent-1": old,
        "agent-2": old,
        "agent-big-1": { ami: "ami-1" },
        "master-1": old,
        "master-2": old,
      }),
    );

    expect(names(nextMachines(found))).toEqual(["agent-1", "master-1"]);
    expect(names(nextMachines(found.filter(({ name }) => !name.endsWith("-1"))))).toEqual(["agent-2"]);
  });
});

it("says how AWS replaces the outdated machines of a group that it scales", () => {
  const group = { name: "shop-agent-burst", region: "eu-west-1", machines: ["i-1", "i-2"] };

  expect(refreshAdvice(group).join("\n")).toBe(
    "shop-agent-burst: i-1, i-2 are out of date. After a deploy, this makes AWS replace them, each once its successor runs:\n" +
      "  aws autoscaling start-instance-refresh --region eu-west-1 --auto-scaling-group-name shop-agent-burst \\\n" +
      "    --preferences MinHealthyPercentage=100,MaxHealthyPercentage=110,SkipMatching=true",
  );
});
