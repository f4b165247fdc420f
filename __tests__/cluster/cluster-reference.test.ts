import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, S3Backend, TerraformStack } from "cdktf";

import { HostCluster, type IMesosCluster, MesosCluster, MesosTask, Protection } from "../../lib";
import { stateReader } from "../../lib/cluster/imported/project-state";
import { writeProject } from "../compose/projects";
import { otherProject } from "../support/other-project";
import { importedCluster, testCluster, testNetwork, testStack } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";

const CHOICES = {
  protection: Protection.REPORT,
  directory: "/srv/mesos",
};
const S3 = { bucket: "real-states", key: "machines", region: "eu-west-1" };

function grouped(stack: TerraformStack, network = testNetwork(stack)): MesosCluster {
  const cluster = testCluster(stack, { agentCount: 1, network, ...CHOICES });
  cluster.addAgentGroup("Big", { agentType: "t3.large", agentCount: 2 });
  return cluster;
}

function hosts(stack: TerraformStack): HostCluster {
  const masters = [{ host: "192.0.2.2", name: "one", port: 2222 }];
  const ssh = { privateKeyFile: "/keys/demo" };
  return new HostCluster(stack, "Hosts", { clusterName: "hosts", masters, agents: masters, ssh });
}

function task(cluster: IMesosCluster, props: object = {}): Block {
  const stack = TerraformStack.of(cluster);
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", ...props });
  return configurationOf(stack);
}

const beside = (stack: TerraformStack, id = "services") => new TerraformStack(stack.node.root, id);
const refer = (folder: string, options = {}) =>
  MesosCluster.fromProject(testStack(), "Cluster", folder, options);

const project = otherProject((stack) => {
  const base = beside(stack, "network");
  new AwsProvider(base, "Aws", { region: "eu-west-1" });
  new S3Backend(base, { ...S3, key: "network" });
  new S3Backend(stack, { ...S3, accessKey: "an-id", secretKey: "a-secret" });
  grouped(stack, testNetwork(base));
  hosts(stack);
  importedCluster(beside(stack));
});

describe.each([
  ["fromProject", (options = {}) => refer(project, { cluster: "demo", ...options })],
  [
    "fromCluster",
    (options = {}) => {
      const machines = testStack();
      return MesosCluster.fromCluster(beside(machines), "Cluster", grouped(machines), options);
    },
  ],
])("a cluster from MesosCluster.%s", (_, cluster) => {
  it("gives a task the resources and the definition that it has with fromAttributes", () => {
    const definitions = (one: IMesosCluster) =>
      Object.entries<Block>(task(one).resource.null_resource).map(([id, { triggers }]) => [
        id,
        triggers.spec,
        triggers.root,
      ]);

    expect(definitions(cluster())).toEqual(
      definitions(importedCluster(testStack(), { masters: [{ host: "192.0.2.1" }], ...CHOICES })),
    );
  });

  it("has the cluster's settings, unless an option replaces one", () => {
    const options = {
      fixedAddresses: false,
      protection: undefined,
      ssh: { privateKeyFile: "/mine" },
    };

    expect(cluster(options)._registry).toMatchObject({ ...options, protection: Protection.REPORT });
  });

  it("knows the groups of agents", () => {
    const one = cluster();

    expect(one.agentCount).toBe(3);
    expect(() => task(one, { agentGroup: "Small" })).toThrow(/'agentGroup'.*Big/);
  });
});

describe("MesosCluster.fromCluster", () => {
  it("has the cluster's stack deployed first, and refuses that stack itself", () => {
    const machines = testStack();
    const [cluster, services] = [hosts(machines), beside(machines)];
    MesosCluster.fromCluster(services, "Cluster", cluster);

    expect(services.dependsOn(machines)).toBe(true);
    expect(() => MesosCluster.fromCluster(machines, "Same", cluster)).toThrow(
      "test/Same: 'cluster' must be in another stack",
    );
  });
});

describe("MesosCluster.fromProject", () => {
  it("reads a remote state, and copies none of its credentials", () => {
    const { data } = task(refer(project, { cluster: "machines/Cluster", workspace: "live" }));

    expect(Object.values(data.terraform_remote_state)).toEqual([
      { count: 1, backend: "s3", workspace: "live", config: S3 },
    ]);
  });

  it.each([
    [{ backend: { local: { path: "../a.tfstate" } } }, "default", { path: "../../other/a.tfstate" }],
    [{}, "live", { path: "../../other/a/terraform.tfstate.d/live/terraform.tfstate" }],
    [
      { cloud: { organization: "us", token: "t", workspaces: { name: "a" } } },
      "default",
      { organization: "us", workspaces: { name: "a" } },
    ],
  ])("finds the state of %j", (terraform, workspace, config) => {
    const reader = testStack();
    const folder = join(App.of(reader).outdir, "other/a");
    const stack = { name: "a", folder, needs: () => [], template: { terraform } };

    expect(stateReader(reader, stack, workspace).config).toEqual(config);
  });

  it("keeps the name and login of a host", () => {
    expect(refer(project, { cluster: "hosts" }).masters).toMatchObject([
      { host: "192.0.2.2", name: "one", port: 2222 },
    ]);
  });

  it("refuses a folder that does not lead to exactly one cluster", () => {
    expect(() => refer(writeProject({}))).toThrow(
      "test/Cluster: 'folder' must be a folder with a cdktf.json",
    );
    expect(() => refer(writeProject({ "cdktf.json": "{}" }))).toThrow("run npx cdktf-mesos synth there");
    expect(() => refer(otherProject(importedCluster))).toThrow("a project that creates a cluster");
    expect(() => refer(".")).toThrow("use MesosCluster.fromCluster");
    expect(() => refer(project)).toThrow(
      `'cluster' must be one of the project's clusters, "demo", "hosts", got none`,
    );
  });

  it("does not guess a workspace, or settings that the output lacks", () => {
    const folder = otherProject(hosts);
    const inStack = (path: string) => join(folder, "out/stacks/machines", path);
    mkdirSync(inStack(".terraform"));
    writeFileSync(inStack(".terraform/environment"), "live");
    expect(() => refer(folder)).toThrow(/'workspace' must be set.*"live" is selected/);

    writeFileSync(
      inStack("cdk.tf.json"),
      readFileSync(inStack("cdk.tf.json"), "utf8").replace('"shared":', '"other":'),
    );
    expect(() => refer(folder)).toThrow("upgrade and deploy that project");
  });

  it("adds the cluster's stacks to a rehearsal, without their real states", () => {
    const outdir = writeProject({});
    const app = new App({ outdir, context: { "cdktf-mesos:originalProject": join(project, "../second") } });
    MesosCluster.fromProject(new TerraformStack(app, "services"), "Cluster", "../blog", { cluster: "demo" });
    app.synth();

    const read = (stack: string) => readFileSync(join(outdir, "stacks", stack, "cdk.tf.json"), "utf8");
    expect(
      ["services", "blog-machines", "blog-network"].filter((stack) => read(stack).includes(S3.bucket)),
    ).toEqual([]);
    expect(read("blog-machines")).toContain(resolve("terraform.blog-network.tfstate"));
    expect(existsSync(join(outdir, "stacks/blog-machines/assets"))).toBe(true);
  });
});
