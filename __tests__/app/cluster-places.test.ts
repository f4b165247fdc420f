import { AutoscalingGroup } from "@cdktf/provider-aws/lib/autoscaling-group";
import { LaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { Subnet } from "@cdktf/provider-aws/lib/subnet";

import type { MesosCluster } from "../../lib";
import { MesosStack, StateLocation } from "../../lib/app/index";
import { readKey, readSettings } from "../../lib/app/settings/read-settings";
import { testApp } from "../support/stacks";
import { type Block, configurationOf, resourcesOf } from "../support/template";

function stackWith(context: Record<string, unknown>): MesosStack {
  const app = testApp();
  for (const [key, value] of Object.entries(context)) app.node.setContext(key, value);
  const groups = readKey("agentGroups", context.agentGroups);
  const state = StateLocation.from("/", undefined);
  return new MesosStack(app, "mesos", readSettings({}, context), state, {}, { groups });
}

const warnings = (stack: MesosStack) => stack.node.metadata.map(({ data }) => String(data));

describe("clusterTags", () => {
  it("apply to all resources, including those that AWS launches itself", () => {
    const stack = stackWith({
      clusterTags: "CostCenter=42, Owner=me@example.com",
      agentGroups: { Burst: { agentType: "m7i.large", maxCount: 2 } },
    });
    const tags = { CostCenter: "42", Owner: "me@example.com" };

    expect(configurationOf(stack).provider.aws[0].default_tags).toEqual([{ tags }]);
    const [template] = resourcesOf(stack, LaunchTemplate) as [Block];
    expect(template.tag_specifications).toMatchObject([
      { resource_type: "instance", tags: { ...tags, Name: "sock-shop-agent-burst" } },
      { resource_type: "volume", tags },
    ]);
    const [group] = resourcesOf(stack, AutoscalingGroup) as [Block];
    expect(group.tag.map(({ key }: Block) => key)).toEqual([
      ...["Name", "cdktf-mesos:cluster"],
      ...Object.keys(tags),
    ]);
  });

  it("reach a group that the program adds afterwards", () => {
    const stack = stackWith({ clusterTags: "Owner=me" });
    const cluster = stack.node.findChild("Cluster") as MesosCluster;
    cluster.addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 2 });

    const [template] = resourcesOf(stack, LaunchTemplate) as [Block];
    expect(template.tag_specifications[0].tags).toMatchObject({ Owner: "me" });
  });

  it.each(["Owner", "=me", "Owner=me,Owner=you", "Name=web", "aws:x=1", "Owner=${var.x}"])(
    "are refused as %s",
    (clusterTags) => {
      expect(() => stackWith({ clusterTags })).toThrow(
        /^clusterTags must be tags like "CostCenter=42,Owner=me", .* got ".*"; correct it in "context"/,
      );
    },
  );
});

describe("clusterZones", () => {
  it("are those of the subnets, which stay where they are", () => {
    const stack = stackWith({ clusterZones: "eu-west-1b,eu-west-1c" });
    const subnets = resourcesOf(stack, Subnet) as Block[];

    expect(subnets.map(({ availability_zone: zone }) => zone).sort()).toEqual([
      "eu-west-1b",
      "eu-west-1b",
      "eu-west-1c",
    ]);
    expect(subnets.find(({ tags }) => tags.Name === "sock-shop-public-1")?.lifecycle).toMatchObject({
      ignore_changes: ["availability_zone"],
      postcondition: [{ condition: '${self.availability_zone == "eu-west-1b"}' }],
    });
  });

  it.each(["eu-west-1a", "eu-west-1a,eu-west-1a", "a,b,c", 'a,"', "eu-west-1b,us-east-1c"])(
    "are refused as %s",
    (clusterZones) => {
      expect(() => stackWith({ clusterZones })).toThrow(
        "clusterZones must be two availability zones of one region like",
      );
    },
  );

  it.each([
    ["us-gov-west-1a,us-gov-west-1b", "us-gov-west-1"],
    ["us-west-2a,us-west-2-lax-1a", "us-west-2"],
  ])("must be in the region of the cluster: %s", (clusterZones, region) => {
    const { aws_region: variable } = configurationOf(stackWith({ clusterZones })).variable;

    expect(variable.validation).toMatchObject([{ condition: `\${var.aws_region == "${region}"}` }]);
  });
});

it("warns of keys without effect, and shows the right way to set their values", () => {
  const ways: [string, unknown, string][] = [
    ["region", "us-east-1", "Run: export TF_VAR_aws_region=us-east-1"],
    ["awsRegion", null, "Run: export TF_VAR_aws_region=…"],
    ["admin_cidrs", ["198.51.100.7/32"], `Run: export TF_VAR_admin_cidrs='["198.51.100.7/32"]'`],
    [
      "shopCidrs",
      "10.0.0.0/8, 192.0.2.0/24",
      `Run: export TF_VAR_shop_cidrs='["10.0.0.0/8","192.0.2.0/24"]'`,
    ],
    ["keyName", "my key; date", "Run: export TF_VAR_aws_key_name='my key; date'"],
    ["awsKeyName", "me'; date", "Run: export TF_VAR_aws_key_name=…"],
    ["sshPort", 2222, "Run: export TF_VAR_ssh_port=2222"],
    [
      "secretKey",
      "hidden",
      "Remove it from the file, which others may read, and run: export TF_VAR_secret_key=…",
    ],
    ["tags", { Owner: "me", CostCenter: 42 }, 'Write "clusterTags": "Owner=me,CostCenter=42"'],
    ["awsTags", {}, 'Write "clusterTags": "KEY=VALUE,KEY=VALUE"'],
    ["zones", ["us-east-1a", "us-east-1b"], 'Write "clusterZones": "us-east-1a,us-east-1b"'],
    ["availabilityZone", "us-east-1a", 'Write "clusterZones": "us-east-1a,ZONE"'],
    ["availabilityZones", ["a", "b", "c"], 'A cluster has two zones. Write "clusterZones": "a,b"'],
    ["agents", 5, 'Write "agentCount", or list machines of your own in "hosts"'],
    ["ami", "ami-1", 'Write "machineImage": "ami-1"'],
    ["volumeSize", 100, "Masters have a volume of 20 GiB and agents one of 50 GiB, which cannot be set"],
  ];
  const stack = stackWith({ ...Object.fromEntries(ways.map(([key, value]) => [key, value])), owner: "me" });

  expect(warnings(stack)).toEqual(
    ways.map(
      ([key, , way]) =>
        `context.${key} in cdktf.json is not a setting of the cluster. ${way} (Ignore this if the key is your own.)`,
    ),
  );
});
