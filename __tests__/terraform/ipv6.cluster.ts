import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformResource, TerraformStack } from "cdktf";
import { LoadBalancer } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { testCluster } from "../support/stacks";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

describeTerraform("IPv6 in the simulated account", () => {
  let project: TerraformProject;

  beforeAll(async () => (project = await terraformProject()));
  afterAll(() => project.close());

  const TYPES = ["aws_vpc", "aws_subnet", "aws_network_interface", "aws_instance", "aws_lb"];
  const objects = () => TYPES.flatMap((type) => project.cloud.objects(type));
  const ids = () =>
    objects()
      .map(({ id }) => id)
      .sort();
  const addresses = () => objects().flatMap(({ ipv6_addresses }) => ipv6_addresses ?? []);

  /** Applies the resources of AWS, without the logins to machines. */
  async function deploy(...cidrs: string[]): Promise<void> {
    const { privateKeyFile } = storedKeyPair(project.directory, "");
    const targets: string[] = [];
    project.synth((app) => {
      const stack = new TerraformStack(app, "demo");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      new NullProvider(stack, "Null");
      const props = { mastersRunTasks: true, agentCount: 1, router: { cidrs }, ssh: { privateKeyFile } };
      new LoadBalancer(stack, "Balancer", { cluster: testCluster(stack, props), port: 8080, cidrs });
      for (const one of stack.node.findAll().filter((node) => node instanceof TerraformResource))
        if (TYPES.includes(one.terraformResourceType))
          targets.push(`-target=${one.terraformResourceType}.${one.friendlyUniqueId}`);
    });
    expect(await project.stack("demo").apply(...targets)).toMatchObject({ code: 0 });
  }

  it("comes and goes, and replaces no machine, subnet or load balancer", async () => {
    await deploy("0.0.0.0/0");
    const before = ids();

    await deploy("0.0.0.0/0", "::/0");
    expect([ids(), addresses()]).toEqual([before, Array(2).fill(expect.stringMatching(/^2001:db8:/))]);

    await deploy("0.0.0.0/0");
    expect([ids(), addresses()]).toEqual([before, []]);
  });
});
