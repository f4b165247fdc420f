import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack } from "cdktf";

import { MesosCluster, Network } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { isTooMuch, masterLosses, readPlan, masterLossRefusal } from "../../cli/inspect/plan-guard";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

describeTerraform("plans of Terraform for a live cluster", () => {
  let project: TerraformProject;
  let masters: string[];

  /** A cluster of three masters; the machines are records, nobody logs in to them. */
  function declare(change: { keyName?: string; masterType?: string } = {}): StackFolder {
    const { privateKeyFile } = storedKeyPair(project.directory, "");
    project.synth((app) => {
      const stack = new TerraformStack(app, "demo");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      new NullProvider(stack, "Null");
      new MesosCluster(stack, "Cluster", {
        clusterName: "demo",
        network: new Network(stack, "Network", { networkName: "demo" }),
        masterCount: 3,
        agentCount: 1,
        keyName: "demo",
        ssh: { privateKeyFile },
        adminCidrs: ["203.0.113.7/32"],
        ...change,
      });
    });
    return project.stack("demo");
  }

  async function refusals(stack: StackFolder, ...args: string[]): Promise<string[]> {
    const plan = readPlan(JSON.stringify(await stack.planJson(...args)));
    return masterLosses(plan).filter(isTooMuch).flatMap(masterLossRefusal);
  }

  beforeAll(async () => {
    project = await terraformProject();
    const stack = declare();
    const instances = (await stack.planJson()).resource_changes
      .map(({ address }: { address: string }) => address)
      .filter((address: string) => address.startsWith("aws_instance."));
    expect(await stack.apply(...instances.map((address: string) => `-target=${address}`))).toMatchObject({
      code: 0,
    });
    masters = instances.filter((address: string) => address.includes("Masters"));
  });
  afterAll(() => project.close());

  it("pass when they change no master, one master, or destroy all", async () => {
    expect(masters).toHaveLength(3);
    expect(await refusals(declare())).toEqual([]);
    expect(await refusals(declare(), `-replace=${masters[1]}`)).toEqual([]);
    expect(await refusals(declare(), "-destroy")).toEqual([]);
  });

  it("are refused when two masters are replaced, with the steps to take instead", async () => {
    const replaced = masters.slice(0, 2);

    expect(
      (await refusals(declare(), ...replaced.map((address) => `-replace=${address}`))).slice(-2),
    ).toEqual(replaced.map((address) => `  terraform apply -replace='${address}'`));
  });

  it("pass for another key pair, which live masters do not follow", async () => {
    expect(await refusals(declare({ keyName: "other" }))).toEqual([]);
  });

  it("do not exist when all masters would stop for another type", async () => {
    await expect(refusals(declare({ masterType: "t3.large" }))).rejects.toThrow(/'masterType' is "t3.large"/);
  });

  it("are refused when they destroy masters and leave the rest", async () => {
    const targets = masters.map((address) => `-target=${address}`);

    expect((await refusals(declare(), "-destroy", ...targets))[0]).toBe(
      "the plan takes down 3 of 3 masters of demo at once, but at most 1 may be down:",
    );
  });
});
