import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable } from "cdktf";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { HostCluster, type MesosClusterProps } from "../../lib";
import { freePort } from "../support/free-port";
import { testCluster, testNetwork } from "../support/stacks";
import {
  describeTerraform,
  type Json,
  runProgram,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

let project: TerraformProject;
let privateKeyFile: string;

function withProject(): void {
  beforeAll(async () => {
    project = await terraformProject();
    privateKeyFile = join(project.directory, "key");
    spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", privateKeyFile]);
  });
  afterAll(() => project.close());
}

function synth(name: string, fill: (stack: TerraformStack) => void): StackFolder {
  project.synth((app) => {
    const stack = new TerraformStack(app, name);
    new NullProvider(stack, "Null");
    fill(stack);
  });
  return project.stack(name);
}

/** Applies a stack without logging in to machines, which are only records here. */
async function deploy(stack: StackFolder, change = (text: string) => text): Promise<void> {
  const text = change(readFileSync(join(stack.directory, "cdk.tf.json"), "utf8"));
  const template = JSON.parse(text, (key, value: Json) => (key === "provisioner" ? undefined : value));
  const { code, output } = await project.write(template, template["//"].metadata.stackName).apply();
  expect(code === 0 ? "deployed" : output).toBe("deployed");
}

async function refusal(stack: StackFolder, ...args: string[]): Promise<string> {
  const { code, output } = await stack.plan(...args);
  return code === 0 ? "none" : output.replace(/[\s│╷╵]+/g, " ");
}

describeTerraform("a cluster on AWS in a stack of your own", () => {
  withProject();
  const cluster = (name: string, props: Partial<MesosClusterProps> = {}, region = "eu-west-1") =>
    synth(name, (stack) => {
      new AwsProvider(stack, "Aws", { region });
      testCluster(stack, { agentCount: 1, ssh: { privateKeyFile }, ...props });
    });
  const MOVED = "the cluster is in eu-west-1, but the region of the AWS provider is us-east-1";

  it("is refused by its first plan if its logins do not fit into the secret of a group that AWS scales", async () => {
    const stack = synth("scaled", (scope) => {
      new AwsProvider(scope, "Aws", { region: "eu-west-1" });
      const logins = new TerraformVariable(scope, "logins", { type: "string" });
      logins.addOverride("ephemeral", true);
      const props = { ssh: { privateKeyFile }, registryAuth: logins.stringValue };
      testCluster(scope, props).addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 2 });
    });
    const withLogin = (length: number) =>
      `-var=logins=${JSON.stringify({ auths: { "registry.example": { auth: btoa(`me:${"a".repeat(0.75 * length)}`) } } })}`;

    expect(await refusal(stack, withLogin(45_000))).toBe("none");
    expect(await refusal(stack, withLogin(49_000))).toMatch(/'registryAuth' must have at most 4\d{4} bytes/);
  });

  it("keeps its region, also if its state has no record of it", async () => {
    await deploy(cluster("first"));
    expect(await refusal(cluster("first", {}, "us-east-1"))).toContain(MOVED);

    const record = Object.keys(await project.stack("first").resources()).find((address) =>
      /^terraform_data\..*Kept-Region_Record/.test(address),
    );
    expect(await project.stack("first").forget(record as string)).toMatchObject({ code: 0 });
    expect(await refusal(cluster("first", {}, "us-east-1"))).toContain(MOVED);
  });

  it("does not mistake itself for a duplicate", async () => {
    await deploy(cluster("first"));

    expect(await refusal(cluster("first"))).toBe("none");
  });

  it("is not created beside one of the same name, unless that is allowed", async () => {
    expect(await refusal(cluster("second"))).toMatch(
      /a cluster named demo already runs in this region \(its first master has "eni-\w+"\)/,
    );
    expect(await refusal(cluster("second", { allowSameName: true }))).toBe("none");
    expect(await refusal(cluster("second", { clusterName: "other" }))).toBe("none");
  });

  it("can be destroyed, and created again", async () => {
    await deploy(cluster("first"));
    expect(await project.stack("first").destroy()).toMatchObject({ code: 0 });

    expect(await refusal(cluster("second"))).toBe("none");
  });
});

describeTerraform("a cluster with a provider", () => {
  withProject();
  const cluster = (name: string, region?: string, rootDiskGiB?: number) =>
    synth(name, (stack) => {
      const provider = new AwsProvider(stack, "Aws", {
        region: region ?? "eu-west-1",
        alias: region && "own",
      });
      const network = testNetwork(stack, { provider: region === undefined ? undefined : provider });
      testCluster(stack, { network, clusterName: name, agentCount: 1, ssh: { privateKeyFile }, rootDiskGiB });
    });
  const ELSEWHERE = "'provider' is for the AWS account 123456789012, but the deployed cluster is not there";

  it("takes over a live one, also with larger root disks, but only in its region and account", async () => {
    await deploy(cluster("live"));
    expect(await refusal(cluster("live", "us-east-1"))).toContain("the cluster is in eu-west-1");

    const stack = cluster("live", "eu-west-1", 80);
    const { resource_changes: changes, output_changes: outputs } = await stack.planJson();
    expect(
      changes.filter(({ change }: Json) => change.actions[0] !== "no-op").map(({ address }: Json) => address),
    ).toEqual([]);
    expect(Object.values<Json>(outputs).flatMap(({ after }) => after?.outdated ?? [])).toEqual([
      "live-agent-1",
    ]);

    // as a refresh in another account does
    const inAws = changes.map(({ address }: Json) => address).filter((one: string) => one.startsWith("aws_"));
    expect(await stack.forget(...inAws)).toMatchObject({ code: 0 });
    expect(await refusal(stack)).toContain(ELSEWHERE);
  });

  it("keeps the account of its first deploy", async () => {
    const inOtherAccount = (text: string) =>
      text.replace(/data\.aws_caller_identity\.[\w-]+\.account_id/g, "tostring(210987654321)");
    await deploy(cluster("new", "eu-west-1"), inOtherAccount);

    expect(await refusal(cluster("new", "eu-west-1"))).toContain(ELSEWHERE);
    expect(await refusal(cluster("new"))).toContain("the cluster was deployed with 'provider'");
  });
});

describeTerraform("a host of your own with an instanceId", () => {
  withProject();
  const hosts = (name: string, instanceId: string) =>
    synth(name, (stack) => {
      const [masters, agents] = [[{ host: "192.0.2.1", instanceId }], [{ host: "192.0.2.2", instanceId }]];
      new HostCluster(stack, "Cluster", { clusterName: "home", masters, agents, ssh: { privateKeyFile } });
    });
  const joins = async (stack: StackFolder) => {
    const changes: { address: string; change: Json }[] = (await stack.planJson()).resource_changes;
    return changes
      .filter(({ address }) => /^null_resource\.Cluster_Join_(?!Ready|NodeJs)/.test(address))
      .map(({ change }) => change.actions.join());
  };

  it.each([
    ["short", (text: string) => text.replace(/("instance_id": ")[\d.]+_2"/g, '$12"')],
    ["long", (text: string) => text],
  ])("joins again only with another one, if its state has the %s form", async (name, asStored) => {
    await deploy(hosts(name, "2"), asStored);

    expect(await joins(hosts(name, "2"))).toEqual(["no-op", "no-op"]);
    expect(await joins(hosts(name, "3"))).toEqual(["delete,create", "delete,create"]);
  });
});

describeTerraform("a cluster whose kind changes", () => {
  withProject();
  const REFUSAL = "A deployed HostCluster is a MesosCluster now, or the reverse";
  let port: number;
  beforeAll(async () => void (port = await freePort()));

  /** Nothing listens on the host. */
  const cluster = (name: string, isOnAws: boolean) =>
    synth(name, (stack) => {
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      const [hosts, common] = [[{ host: "127.0.0.1" }], { clusterName: name, ssh: { privateKeyFile, port } }];
      if (isOnAws) testCluster(stack, { ...common, agentCount: 1 }).addVolume("data", { sizeGiB: 1 });
      else new HostCluster(stack, "Cluster", { ...common, masters: hosts, agents: hosts }).addVolume("data");
    });

  /** Earlier releases have recorded only the keys of the cluster's own kind. */
  function withoutOtherKind(text: string): string {
    const template: Json = JSON.parse(text);
    const record = template.resource.terraform_data.MesosPaths;
    record.input = Object.fromEntries(Object.entries(record.input).filter(([, path]) => path !== ""));
    record.lifecycle = undefined;
    return JSON.stringify(template);
  }

  it.each([
    ["hosts", false],
    ["aws", true],
  ])("is refused by the plan, also with a state of an earlier release (from %s)", async (name, isOnAws) => {
    for (const asStored of [withoutOtherKind, undefined]) {
      await deploy(cluster(name, isOnAws), asStored);

      const answer = await refusal(cluster(name, !isOnAws));
      expect(answer).toContain(REFUSAL);
      expect(answer).not.toContain("ConstructPaths.keep");
    }
  });

  it("is refused by our deploy before it changes anything", async () => {
    await deploy(cluster("ours", false));
    const { env } = cluster("ours", true);
    writeFileSync(
      join(project.directory, "cdktf.json"),
      JSON.stringify({ language: "typescript", app: "true" }),
    );
    const state = () => readFileSync(join(project.directory, "terraform.ours.tfstate"), "utf8");
    const before = state();

    const args = [
      join(__dirname, "../../tools/bin/cdktf-mesos.js"),
      "deploy",
      "ours",
      "--auto-approve",
      "--skip-synth",
    ];
    const { code, output } = await runProgram(process.execPath, args, { cwd: project.directory, env });

    expect([code, output.replace(/\s+/g, " "), state()]).toEqual([
      1,
      expect.stringContaining(REFUSAL),
      before,
    ]);
  });
});
