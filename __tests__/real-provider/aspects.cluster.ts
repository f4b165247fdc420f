import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { DbInstance } from "@cdktf/provider-aws/lib/db-instance";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { App, Aspects, type IAspect, MigrateIds, TerraformStack } from "cdktf";

import { readStack } from "../../client/stacks/stack-files";
import { createExpected } from "../../development/real-provider/app-account";
import { withoutLogins } from "../../development/real-provider/one-project";
import { ComposeApplication, MesosCluster, MesosTask, Network, TaskSecret } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { writeProject } from "../compose/projects";
import { resourceAspect, taggingAspect } from "../support/aspects";
import { runProgram, type TerraformRun } from "../support/terraform";
import { terraformEnvironment } from "./terraform-environment";
import { refused, succeeded } from "./volume-stack";

const VPC = {
  vpcId: "vpc-0123456789abcdef0",
  vpcCidr: "172.31.0.0/16",
  reservedCidr: "172.31.255.0/26",
  availabilityZones: ["eu-west-1a"],
  publicSubnetIds: ["subnet-0aaaaaaaaaaaaaaaa"],
  publicRouteTableIds: ["rtb-0123456789abcdef0"],
};

/** Every change also replaces the record of the release. */
const RELEASE = "terraform_data.Mesos_Launcher_Release_0825BB6A replaced";

interface Choices {
  readonly team?: string;
  /** A tag among the provider's defaults. */
  readonly owner?: string;
  readonly sizeGiB?: number;
  readonly aspects?: IAspect[];
  readonly hasOwnVpc?: boolean;
}

describe("a stack with the tagging aspect, a disk and an imported VPC, with the real provider", () => {
  const project = mkdtempSync(join(tmpdir(), "cdktf-mesos-real-"));
  const folder = join(project, "cdktf.out/stacks/test");
  const files = [writeProject({ "compose.yaml": "services: { web: { image: app:1 } }" })];
  let moto: Moto;

  function declare({
    team = "billing",
    owner = "bob",
    sizeGiB = 2,
    aspects = [],
    hasOwnVpc,
  }: Choices = {}): void {
    const app = new App({ outdir: join(project, "cdktf.out") });
    const stack = new TerraformStack(app, "test");
    for (const aspect of [taggingAspect({ team }), ...aspects]) Aspects.of(stack).add(aspect);
    new AwsProvider(stack, "Aws", { region: "eu-west-1", defaultTags: [{ tags: { owner } }] });
    const cluster = new MesosCluster(stack, "Mesos", {
      clusterName: "small",
      network: hasOwnVpc ? undefined : Network.fromAttributes(stack, "Network", VPC),
      agentCount: 1,
      keyName: "my-key",
      ssh: { privateKeyFile: storedKeyPair(project, "test").privateKeyFile },
      adminCidrs: ["203.0.113.7/32"],
    });
    if (hasOwnVpc) cluster.addScalingGroup("Burst", { agentType: "m7i.large", minCount: 1, maxCount: 2 });
    const database = new DbInstance(stack, "Db", {
      engine: "postgres",
      instanceClass: "db.t4g.micro",
      allocatedStorage: 20,
      username: "api",
      manageMasterUserPassword: true,
    });
    const { secretArn } = database.masterUserSecret.get(0);
    const api = new MesosTask(stack, "Api", {
      cluster,
      taskName: "api",
      image: "app:1",
      volumes: [{ volume: cluster.addVolume("data", { sizeGiB }), path: "/data" }],
      secrets: { PGPASSWORD: TaskSecret.fromSecretsManager(secretArn, { field: "password" }) },
    });
    const dependsOn = [api, new ComposeApplication(stack, "Blog", { cluster, files })];
    new Resource(stack, "Own", { dependsOn });
    app.synth();
    writeFileSync(
      join(folder, "cdk.tf.json"),
      JSON.stringify(withoutLogins(readStack(folder)), undefined, 2),
    );
  }

  function terraform(command: string, ...args: string[]): Promise<TerraformRun> {
    return runProgram("terraform", [command, "-no-color", "-parallelism=30", ...args], {
      cwd: folder,
      env: {
        ...terraformEnvironment(project, moto.url),
        AWS_ACCESS_KEY_ID: "test",
        AWS_SECRET_ACCESS_KEY: "test",
      },
    });
  }

  const apply = async (...args: string[]) => succeeded(await terraform("apply", "-auto-approve", ...args));

  /** All changes of a plan but updates in AWS. */
  function otherChanges(plan: string): string[] {
    return [...plan.matchAll(/^ {2}# (\S+) (?:will|must) be (\w+)/gm)]
      .map(([, address, change]) => `${address} ${change}`)
      .filter((one) => !/^aws_\S+ updated$/.test(one));
  }

  async function taggedTypes(team: string): Promise<string[]> {
    const tags = await moto.ec2("DescribeTags", { "Filter.1.Name": "value", "Filter.1.Value.1": team });
    return tags.match(/(?<=<resourceType>)[^<]+/g) ?? [];
  }

  beforeAll(async () => {
    moto = await startMoto(join(project, "calls.log"));
    declare({ team: "payments", owner: "alice" });
    await createExpected(moto, [readStack(folder)]);
  });

  afterAll(async () => {
    await moto.close();
    rmSync(project, { recursive: true });
  });

  it("deploys with the tag, and creates the user's resource after the tasks", async () => {
    const output = await apply();
    const [before] = output.split("null_resource.Own: Creating");

    expect(await taggedTypes("payments")).toEqual(expect.arrayContaining(["instance", "volume", "subnet"]));
    for (const id of ["Api", "Blog_web", "Blog_Wholeupdate"])
      expect(before).toMatch(new RegExp(`null_resource\\.${id}_\\w{8}: Creation complete`));
  });

  it("still refuses a smaller disk, in a plan that changes the tag", async () => {
    declare({ sizeGiB: 1 });

    expect(refused(await terraform("plan"))).toContain(
      "'sizeGiB' must be at least 2, the size of its disk, got 1",
    );
  });

  it("still finds its cluster from a lost state, with another tag", async () => {
    declare();
    const errors = refused(await terraform("plan", "-state=lost.tfstate"));

    expect(errors).toContain("a cluster named small already runs in this region");
  });

  it("changes its tags in place, and restarts no task", async () => {
    declare();

    expect(otherChanges(await apply())).toEqual([RELEASE]);
    expect(await taggedTypes("billing")).toEqual(expect.arrayContaining(["instance", "volume", "subnet"]));
    expect(await taggedTypes("payments")).toEqual([]);
  });

  it("changes nothing for aspects for lifecycles and ids", async () => {
    const protect = resourceAspect((one) => (one.lifecycle = { preventDestroy: true }));
    declare({ aspects: [protect, new MigrateIds()] });
    const changes = otherChanges(await apply());

    expect(changes.filter((one) => one !== RELEASE)).toEqual([]);
  });

  it("changes the tags of its own VPC and a scaling group in place too, and reads all lookups in the plan", async () => {
    await moto.close();
    rmSync(join(folder, "terraform.tfstate"), { force: true });
    moto = await startMoto(join(project, "calls.log"));
    declare({ hasOwnVpc: true, team: "payments", owner: "alice" });
    await apply();
    declare({ hasOwnVpc: true });

    expect(otherChanges(succeeded(await terraform("plan")))).toEqual([RELEASE]);
  });
});
