import { NetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { TerraformOutput, TerraformStack } from "cdktf";

import { Network } from "../../lib";
import { MesosStack, SockShopStack, StateLocation } from "../../lib/app/index";
import { readNetwork } from "../../lib/app/settings/network-settings";
import { readSettings } from "../../lib/app/settings/read-settings";
import type { NetworkAttributes } from "../../lib/network/imported-network";
import { serviceStatus } from "../../simulation/rehearsal/service-status";
import { describeTerraform, type Json, type TerraformRun } from "../support/terraform";
import { setVariables } from "./app-project";
import { rehearsedTerraform } from "./rehearsed-terraform";

describeTerraform("the demo shop in a VPC that another stack created", () => {
  const terraform = rehearsedTerraform();
  let network: NetworkAttributes;

  beforeAll(async () => {
    const { project } = terraform;
    project.synth((app) => {
      const stack = new TerraformStack(app, "office");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      const office = new Network(stack, "Network", { networkName: "office", cidr: "10.32.0.0/16" });
      const { vpcId, vpcCidr, publicSubnetIds, publicRouteTableIds, availabilityZones } = office;
      const value = { vpcId, vpcCidr, publicSubnetIds, publicRouteTableIds, availabilityZones };
      new TerraformOutput(stack, "network", { value }).overrideLogicalId("network");
      // the cluster of a colleague, with the same name in another VPC
      const other = new Network(stack, "Other", { networkName: "sock-shop" });
      const tags = { Name: "sock-shop-master-1", "cdktf-mesos:cluster": "sock-shop" };
      new NetworkInterface(stack, "OtherMaster", { subnetId: other.publicSubnetIds[0] as string, tags });
    });
    expect(await project.stack("office").apply()).toMatchObject({ code: 0 });
    const { values }: Json = await project.stack("office").stateJson();
    network = { ...values.outputs.network.value, reservedCidr: "10.32.0.0/26" };
  });

  /** Synthesizes the app with these keys in `context` of cdktf.json. */
  function synth(context: Record<string, unknown>): void {
    const { project, rehearsal } = terraform;
    const settings = readSettings({}, { agentCount: 2, ...context });
    const state = StateLocation.from(project.directory, undefined);
    const place = readNetwork(context.network, context.bastion, settings);
    project.synth((app) => {
      const mesos = new MesosStack(app, "mesos", settings, state, {}, place);
      new SockShopStack(app, "sock-shop", settings, state, {}, place).addDependency(mesos);
    });
    setVariables(project, {
      private_key_file: rehearsal.privateKeyFile,
      aws_key_name: "demo",
      admin_cidrs: ["127.0.0.0/8"],
      ssh_port: rehearsal.sshPort,
    });
  }

  const weaveRange = "10.64.0.0/12";
  const mesos = () => terraform.project.stack("mesos");
  const shop = () => terraform.project.stack("sock-shop");

  /** Terraform's output as one line. */
  const oneLine = ({ code, output }: TerraformRun) => ({ code, output: output.replace(/[\s│╷╵]+/g, " ") });

  it("creates no VPC, and runs all services", async () => {
    synth({ network, weaveRange });

    expect(await mesos().apply()).toMatchObject({ code: 0 });
    expect(await shop().apply()).toMatchObject({ code: 0 });
    const states = (await serviceStatus(terraform.rehearsal)).map(({ state }) => state);
    expect([states.length > 10, new Set(states)]).toEqual([true, new Set(["TASK_RUNNING"])]);
    const resources = Object.values(await mesos().resources());
    expect(resources.filter(({ cidr_block: cidr }) => cidr).map(({ cidr_block: cidr }) => cidr)).toEqual([
      "10.32.0.0/28",
    ]);
    expect(await mesos().plan("-detailed-exitcode")).toMatchObject({ code: 0 });
  });

  it("does not move to other subnets", async () => {
    const [first = "", second = ""] = network.publicSubnetIds ?? [];
    synth({ network: { ...network, publicSubnetIds: [second, first] }, weaveRange });

    expect(oneLine(await mesos().plan())).toMatchObject({
      code: 1,
      output: expect.stringContaining(
        `The cluster sock-shop is in ${network.vpcId}, subnets ${first} (eu-west-1a) ${second} (eu-west-1b), masters in 10.32.0.0/26, but`,
      ),
    });
  });

  it("does not move to a VPC of its own when the setting is forgotten", async () => {
    synth({ weaveRange });

    expect(oneLine(await mesos().plan())).toMatchObject({
      code: 1,
      output: expect.stringContaining(
        `network is not set, but the cluster is in the existing VPC ${network.vpcId},`,
      ),
    });
  });

  it("is destroyed without the setting, and leaves the VPC as it was", async () => {
    expect(await shop().destroy()).toMatchObject({ code: 0 });
    expect(await mesos().destroy()).toMatchObject({ code: 0 });
    expect(await terraform.project.stack("office").plan("-detailed-exitcode")).toMatchObject({ code: 0 });
  });

  it("does not move from a VPC of its own", async () => {
    synth({});
    const changes: { address: string; type: string }[] = (await mesos().planJson()).resource_changes;
    const targets = changes
      .filter(({ type }) => type === "aws_instance")
      .map(({ address }) => `-target=${address}`);
    expect(await mesos().apply(...targets)).toMatchObject({ code: 0 });
    synth({ network, weaveRange });

    expect(oneLine(await mesos().plan())).toMatchObject({
      code: 1,
      output: expect.stringContaining("The cluster sock-shop is in another VPC, but"),
    });
    expect(await mesos().destroy()).toMatchObject({ code: 0 });
  });
});
