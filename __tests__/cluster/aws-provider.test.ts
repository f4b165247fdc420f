import { AutoscalingGroup } from "@cdktf/provider-aws/lib/autoscaling-group";
import { Instance } from "@cdktf/provider-aws/lib/instance";
import { LaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { Lb } from "@cdktf/provider-aws/lib/lb";
import { AwsProvider, type AwsProviderConfig } from "@cdktf/provider-aws/lib/provider";
import { type App, TerraformStack, TerraformVariable, Token } from "cdktf";

import {
  ComposeApplication,
  CostReport,
  FlowLogs,
  ImageStore,
  type IMesosCluster,
  LoadBalancer,
  MesosCluster,
  MesosJob,
  MesosTask,
  Monitoring,
  NatGateways,
  Network,
  NetworkLoadBalancer,
  TaskImage,
  TaskRole,
  TaskSecret,
  VolumeBackup,
} from "../../lib";
import { tagScaledMachines } from "../../lib/cluster/aws/default-tags";
import { hostsOf } from "../../cli/inspect/reach/hosts";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { importedCluster, testApp, testCluster, testNetwork, testStack, warningsOf } from "../support/stacks";
import { type Block, configurationOf, resourcesOf } from "../support/template";
import { inputsIn } from "../support/step-inputs";

const secrets = { KEY: TaskSecret.fromParameter("/key") };

/** A stack whose only provider has the alias `west`. */
function westStack(config: AwsProviderConfig = {}, app: App = testApp(), name = "test") {
  const stack = new TerraformStack(app, name);
  return {
    app,
    stack,
    provider: new AwsProvider(stack, "West", { alias: "west", region: "us-west-2", ...config }),
  };
}

/** The address and the provider of each resource and data source of AWS. */
function providersIn(stack: TerraformStack): [string, string | undefined][] {
  const { resource = {}, data = {} } = configurationOf(stack);
  return [...Object.entries<Block>(resource), ...Object.entries<Block>(data)]
    .filter(([type]) => type.startsWith("aws_"))
    .flatMap(([type, blocks]) =>
      Object.entries<Block>(blocks).map(([id, block]): [string, string] => [`${type}.${id}`, block.provider]),
    );
}

const distinctProviders = (stack: TerraformStack) => [
  ...new Set(providersIn(stack).map(([, provider]) => provider)),
];
const providerWarnings = (stack: TerraformStack) =>
  warningsOf(stack).filter((text) => text.includes("'provider'"));

function addTask(stack: TerraformStack, cluster: IMesosCluster): void {
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", secrets });
}

describe("a stack with every construct, and a second cluster in another region", () => {
  const { stack, provider } = westStack({
    profile: "team",
    assumeRole: [{ roleArn: "arn:aws:iam::210987654321:role/deploy" }],
    defaultTags: [{ tags: { Team: "shop", Name: "other" } }],
  });
  const network = new Network(stack, "Network", {
    networkName: "demo",
    provider,
    natGateways: NatGateways.ONE,
    flowLogs: FlowLogs.cloudWatch(7),
  });
  const cluster = testCluster(stack, {
    network,
    agentCount: 2,
    rootDiskGiB: 80,
    masterRootDiskGiB: 30,
    taskLogDays: 7,
    router: { cidrs: ["10.0.0.0/16"] },
    outbound: [{ port: 5432, cidrs: ["10.0.0.0/16"] }],
  });
  cluster.addAgentGroup("Big", { agentType: "m7i.large", rootDiskGiB: 200 });
  cluster.addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 2 });
  new LoadBalancer(stack, "Inner", { cluster, port: 31080, cidrs: ["10.0.0.0/16"], internetFacing: false });
  new NetworkLoadBalancer(stack, "Outer", { cluster, domainNames: ["a.example.com"], hostedZoneId: "Z1" });
  const folder = writeProject({
    Dockerfile: "FROM scratch\n",
    "compose.yaml": "services: {app: {image: 'nginx:1.27'}}",
  });
  const image = TaskImage.fromFolder(folder, { name: "web", store: ImageStore.ECR });
  const role = new TaskRole(stack, "Role", {
    cluster,
    statements: [{ actions: ["sqs:SendMessage"], resources: ["*"] }],
  });
  const existing = TaskRole.fromRoleArn(stack, "Existing", "arn:aws:iam::210987654321:role/job");
  const volume = cluster.addVolume("data", { sizeGiB: 10 });
  new MesosTask(stack, "Web", {
    cluster,
    taskName: "web",
    image,
    secrets,
    role,
    publishedPorts: [{ port: 2222, cidrs: ["10.0.0.0/16"] }],
  });
  new MesosJob(stack, "Job", { cluster, jobName: "job", image, secrets, role: existing });
  new VolumeBackup(stack, "Backup", {
    volume,
    schedule: "0 3 * * *",
    timeZone: "UTC",
    keep: 7,
    repository: "s3:s3.amazonaws.com/backups",
    password: secrets.KEY,
    role,
  });
  withKnownImages(
    () =>
      new ComposeApplication(stack, "App", {
        cluster,
        applicationName: "app",
        files: [`${folder}/compose.yaml`],
        services: { app: { secrets } },
      }),
  );
  new Monitoring(stack, "Monitoring", { cluster });
  const costs = new CostReport(stack, "Costs", { region: "us-west-2" });
  new MesosCluster(stack, "Second", {
    clusterName: "second",
    keyName: "key",
    ssh: { privateKeyFile: "~/.ssh/demo" },
    adminCidrs: ["203.0.113.7/32"],
    mastersRunTasks: true,
    rootDiskGiB: 60,
    provider: new AwsProvider(stack, "East", { alias: "east", region: "us-east-1" }),
  });

  it("gives each resource and data source of AWS the provider of its cluster", () => {
    const all = providersIn(stack);

    expect(all.length).toBeGreaterThan(150);
    expect(
      all.filter(([address, name]) => name !== (address.includes(".Second") ? "aws.east" : "aws.west")),
    ).toEqual([]);
    expect(providerWarnings(stack)).toEqual([]);
  });

  it("gives its profile and role to scripts, and its profile to advice", () => {
    const text = JSON.stringify(configurationOf(stack));

    expect(inputsIn(stack, "deploy-image").map(({ ecr }) => ecr)).toContainEqual(
      expect.objectContaining({
        profile: "team",
        roles: [expect.objectContaining({ arn: expect.stringMatching(/^arn:/) })],
      }),
    );
    expect(text).toContain("--profile team --instance-ids");
  });

  it("counts the costs of each cluster in its region", () => {
    configurationOf(stack);

    expect(costs.node.metadata[0]?.data).toMatch(/1 t3.small +\$[^]*60 GB of gp3 volumes in us-east-1 +\$/);
  });

  it("gives the default tags to scaled machines and their disks, and refreshes none", () => {
    const tags = { Team: "shop", Name: "demo-agent-burst" };
    const [group] = resourcesOf(stack, AutoscalingGroup);

    expect(resourcesOf(stack, LaunchTemplate)[0].tag_specifications).toMatchObject([{ tags }, { tags }]);
    expect(group.tag.map(({ value }: Block) => value)).toEqual([tags.Name, "demo", "shop"]);
    expect(group).not.toHaveProperty("instance_refresh");
  });

  it("sizes the root disks", () => {
    const sizes = resourcesOf(stack, Instance).map((one) => [
      one.tags.Name,
      one.root_block_device.volume_size,
    ]);

    expect(Object.fromEntries(sizes)).toEqual({
      "demo-master-1": 30,
      "demo-agent-1": 80,
      "demo-agent-2": 80,
      "demo-agent-big-1": 200,
      "second-master-1": 60,
    });
    expect(resourcesOf(stack, LaunchTemplate)[0].block_device_mappings[0].ebs.volume_size).toBe(80);
  });

  it("keeps an internal load balancer off the internet", () => {
    const { resource, output } = configurationOf(stack);
    const subnet = expect.stringContaining("Network_Private");
    const hosts = hostsOf({ resource: { ...resource, aws_launch_template: {} } });

    expect(resourcesOf(stack, Lb)).toMatchObject([
      { internal: true, subnets: [subnet, subnet] },
      { internal: false },
    ]);
    expect(hosts.filter(({ address }) => address.startsWith("aws_lb."))).toMatchObject([
      { isPublic: false },
      { isPublic: true },
    ]);
    expect(JSON.stringify(output)).toMatch(/"internal_urls":\["http:..\$\{aws_lb.Inner\w+.dns_name\}"\]/);
  });
});

it("Terraform merges default tags that only it knows", () => {
  const { stack, provider } = westStack();
  provider.defaultTags = [{ tags: Token.asStringMap(new TerraformVariable(stack, "tags", {}).value) }];
  tagScaledMachines(
    new LaunchTemplate(stack, "Template", { provider, tagSpecifications: [{ tags: { "a:b": "c" } }] }),
  );

  expect(resourcesOf(stack, LaunchTemplate)[0].tag_specifications).toEqual([
    { tags: '${merge(var.tags, {"a:b" = "c"})}' },
  ]);
});

describe("provider", () => {
  const masterRoleArn = "arn:aws:iam::123456789012:role/masters";

  it("is not guessed if all have an alias, and one error names the fix", () => {
    const { stack } = westStack();
    const cluster = testCluster(stack, { agentCount: 1 });
    addTask(stack, cluster);

    expect(
      cluster.node
        .findAll()
        .concat(cluster.network)
        .flatMap(({ node }) => node.validate()),
    ).toEqual([expect.stringMatching(/'provider' of test.Network must be set, .*has an alias \(west\)/)]);
  });

  it("is inherited by its alias in another stack, which must have the same region", () => {
    const { app, stack, provider } = westStack();
    const cluster = importedCluster(stack, { provider, masterRoleArn });
    const [same, other] = [
      westStack({}, app, "same").stack,
      westStack({ alias: undefined, region: "eu-west-1" }, app, "other").stack,
    ];
    for (const one of [same, other]) addTask(one, MesosCluster.fromCluster(one, "Mesos", cluster));

    expect(distinctProviders(same)).toEqual(["aws.west"]);
    expect(() => configurationOf(other)).toThrow(
      "'provider' of other/Mesos must be in the region of test/Cluster (us-west-2), got eu-west-1",
    );
  });

  it("must be in the region of the network", () => {
    const { stack, provider } = westStack();
    new AwsProvider(stack, "Aws", { region: "eu-west-1" });

    expect(testCluster(stack, { provider }).node.validate()).toEqual([
      expect.stringContaining("region of test/Network (eu-west-1), got us-west-2"),
    ]);
  });

  it("must be in the same stack", () => {
    const { provider } = westStack();

    expect(() => testNetwork(testStack(), { provider })).toThrow("'provider' must be in the same stack");
  });

  it("must be an AwsProvider", () => {
    expect(() => testNetwork(testStack(), { provider: "west" as never })).toThrow(
      "'provider' must be an AwsProvider",
    );
  });
});
