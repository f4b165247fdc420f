import { AutoscalingGroup } from "@cdktf/provider-aws/lib/autoscaling-group";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { TerraformOutput, TerraformStack } from "cdktf";

import { Network } from "../../lib";
import { NodeInstanceProfile } from "../../lib/cluster/aws/instance-profile";
import { ScalingGroup } from "../../lib/cluster/aws/scaling-group";
import { outdatedMachines } from "../../lib/cluster/live-cluster-rules/outdated-machines";
import { outdatedGroups } from "../../client/cluster/machines/scaling-groups";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

describeTerraform("the machines of a group that AWS scales", () => {
  let project: TerraformProject;
  beforeAll(async () => {
    project = await terraformProject();
  });
  afterAll(() => project.close());

  /** @param isRefreshed whether a changed template replaces the machines, as in an earlier release, or as AWS does when it is told to */
  function declare(instanceType: string, isRefreshed = false): StackFolder {
    project.synth((app) => {
      const stack = new TerraformStack(app, "scaled");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      const network = new Network(stack, "Network", { networkName: "demo", zones: 1 });
      const { id: securityGroupId } = new SecurityGroup(stack, "Firewall", { vpcId: network.vpcId });
      const masters = { owner: "demo", part: "master", description: "masters" };
      const group = new ScalingGroup(stack, "Burst", {
        owner: "demo",
        part: "agent-burst",
        groupName: "demo-agent-burst",
        secretName: "demo/agent-burst",
        network,
        publicAddresses: true,
        subnetIds: network.publicSubnetIds,
        securityGroupId,
        instanceType,
        imageId: "ami-1",
        keyName: "demo",
        volumeGiB: 50,
        minCount: 1,
        maxCount: 2,
        spot: false,
        dependsOn: [],
        reach: [],
        passwords: "",
        files: "",
        artifactLock: { text: "{}", version: "" },
        userData: () => ({ files: [], command: ["true"] }),
        masterRoleArn: new NodeInstanceProfile(stack, "Masters", masters).roleArn,
      });
      const resource = group.node.findChild("Resource") as AutoscalingGroup;
      if (isRefreshed) resource.addOverride("instance_refresh", { strategy: "Rolling" });
      new TerraformOutput(stack, "outdated", { value: outdatedMachines([], [group.outdated]) });
    });
    return project.stack("scaled");
  }

  const machines = () =>
    project.cloud.objects("aws_instance").map(({ id, instance_type: type }) => [id, type] as const);

  it("outlive an upgrade, are shown as out of date, and are replaced by AWS on request", async () => {
    expect(await declare("m7i.large", true).apply()).toMatchObject({ code: 0 });
    const [[id] = []] = machines();

    const stack = declare("m7i.xlarge");
    expect(await stack.apply()).toMatchObject({ code: 0 });
    expect(machines()).toEqual([[id, "m7i.large"]]);
    expect((await stack.stateJson()).values.outputs.outdated.value).toEqual([`demo-agent-burst ${id}`]);
    expect(outdatedGroups(await stack.planJson())).toEqual([
      { name: "demo-agent-burst", region: "eu-west-1", machines: [id] },
    ]);

    expect(await declare("m7i.xlarge", true).apply()).toMatchObject({ code: 0 });
    expect(machines()).toEqual([[expect.not.stringMatching(String(id)), "m7i.xlarge"]]);
    expect(outdatedGroups(await stack.planJson())).toEqual([]);
  });
});
