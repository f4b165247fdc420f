import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { createExpected } from "../../development/real-provider/app-account";
import { checkPolicies, enforcePolicy } from "../../development/real-provider/enforced-policy";
import { inventory } from "../../development/real-provider/inventory";
import { withoutLogins } from "../../development/real-provider/one-project";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { readStack } from "../../client/stacks/stack-files";
import type { Block } from "../../client/stacks/template";
import { actionsIn, guideActions, settingsActions } from "../support/documented-permissions";
import { runProgram } from "../support/terraform";
import { terraformEnvironment } from "./terraform-environment";
import { succeeded } from "./volume-stack";

const REPOSITORY = join(__dirname, "../..");
const EXAMPLE = join(REPOSITORY, "examples/existing-vpc");
const SHELL_REGION = "us-west-2";

interface StateResource {
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly instances: readonly { readonly attributes: Block; readonly dependencies?: readonly string[] }[];
}

describe("the example existing-vpc, with the real provider and a shell in another region", () => {
  const home = mkdtempSync(join(tmpdir(), "cdktf-mesos-real-"));
  const folder = join(home, "cdktf.out/stacks/existing-vpc");
  let moto: Moto;
  let keys: NodeJS.ProcessEnv;
  let before: string[];
  let beforeElsewhere: string[];

  beforeAll(async () => {
    moto = await startMoto(join(home, "calls.log"));
    execFileSync("node", ["--require", "tsx/cjs", join(EXAMPLE, "main.ts")], {
      cwd: REPOSITORY,
      env: { ...process.env, CDKTF_OUTDIR: join(home, "cdktf.out"), AWS_REGION: SHELL_REGION },
    });
    const stack = readStack(folder);
    writeFileSync(join(folder, "cdk.tf.json"), JSON.stringify(withoutLogins(stack), undefined, 2));
    mkdirSync(join(home, ".ssh"));
    copyFileSync(storedKeyPair(home, "test").privateKeyFile, join(home, ".ssh/id_ed25519"));
    await createExpected(moto, [stack]);
    [before, beforeElsewhere] = await Promise.all([inventory(moto), inventory(moto, SHELL_REGION)]);
    const own = actionsIn(readFileSync(join(EXAMPLE, "README.md"), "utf8"));
    keys = await enforcePolicy(moto, [...guideActions(), ...settingsActions(), ...own]);
  });

  afterAll(async () => {
    await moto.close();
    rmSync(home, { recursive: true });
  });

  async function terraform(command: string, ...args: string[]): Promise<string> {
    await checkPolicies(moto, true);
    const run = await runProgram("terraform", [command, "-no-color", "-parallelism=30", ...args], {
      cwd: folder,
      env: { ...terraformEnvironment(home, moto.url), ...keys, AWS_REGION: SHELL_REGION },
    });
    await checkPolicies(moto, false);
    return succeeded(run);
  }

  /** The attributes and dependencies of the resources in the state whose addresses begin with a text. */
  function deployed(prefix: string): Block[] {
    const state = readFileSync(join(folder, "terraform.tfstate"), "utf8");
    return (JSON.parse(state) as { resources: StateResource[] }).resources
      .filter(({ mode, type, name }) => mode === "managed" && `${type}.${name}`.startsWith(prefix))
      .flatMap(({ instances }) =>
        instances.map(({ attributes, dependencies }) => ({ ...attributes, dependencies })),
      );
  }

  const valuesOf = (prefix: string, attribute: string): unknown[] => [
    ...new Set(deployed(prefix).flatMap((one) => one[attribute] || [])),
  ];

  it("deploys without a warning, with the documented permissions", async () => {
    expect(await terraform("apply", "-auto-approve")).toContain("Apply complete!");
    expect(readFileSync(join(home, "cdktf.out/manifest.json"), "utf8")).not.toContain("@cdktf/warn");
    // moto compares no names, and the guide's policy allows only those that begin with the cluster's.
    for (const arn of valuesOf("aws_iam_role.", "arn")) expect(arn).toMatch(/:role\/payments-/);
  });

  it("puts everything into the provider's region and the existing VPC", async () => {
    const elsewhere = await inventory(moto, SHELL_REGION);

    expect(elsewhere.filter((id) => !beforeElsewhere.includes(id) && !id.startsWith("arn:aws:iam:"))).toEqual(
      [],
    );
    expect(valuesOf("aws_", "region")).toEqual(["eu-west-1"]);
    expect(valuesOf("aws_", "vpc_id")).toEqual(["vpc-0123456789abcdef0"]);
    expect(deployed("aws_lb.")).toMatchObject([{ internal: true }]);
  });

  it("gives everything the default tags, also the machines that AWS scales and their disks", async () => {
    const tags = expect.objectContaining({ team: "payments" });
    const machines = await moto.ec2("DescribeInstances", {
      "Filter.1.Name": "tag:team",
      "Filter.1.Value.1": "payments",
    });

    for (const all of valuesOf("aws_", "tags_all")) expect(all).toEqual(tags);
    expect(new Set(machines.match(/(?<=<instanceId>)[^<]+/g)).size).toBe(
      deployed("aws_instance.").length + 1,
    );
    expect(valuesOf("aws_launch_template.", "tag_specifications")).toContainEqual({
      resource_type: "volume",
      tags,
    });
    expect(valuesOf("aws_launch_template.", "block_device_mappings")).toMatchObject([
      { ebs: [{ volume_size: 60 }] },
    ]);
  });

  it("gives the queue to the task's role, and that role and the database's secret to the masters", () => {
    const [[masters], [role]] = [deployed("aws_iam_role.Mesos_Masters"), deployed("aws_iam_role.ApiRole")];
    const [secret] = valuesOf("aws_db_instance.", "master_user_secret") as Block[];
    const rolesWith = (arn: unknown) =>
      deployed("aws_iam_role_policy.").flatMap((one) =>
        String(one.policy).includes(String(arn)) ? one.role : [],
      );

    expect(secret?.secret_arn).toContain(":secret:rds!db-");
    expect(rolesWith(secret?.secret_arn)).toEqual([masters?.name]);
    expect(rolesWith(valuesOf("aws_sqs_queue.Queue", "arn")[0])).toEqual([role?.name]);
    expect(JSON.parse(String(role?.assume_role_policy))).toMatchObject({
      Statement: [{ Principal: { AWS: masters?.arn } }],
    });
  });

  it("opens the database's port in both groups before the task starts, and outputs the URL", () => {
    const [[agents], [database]] = [
      deployed("aws_security_group.Mesos_Firewall_Agents"),
      deployed("aws_security_group.Database"),
    ];
    const rules = ["egress", "ingress"].flatMap((way) =>
      deployed(`aws_vpc_security_group_${way}_rule.Mesos_Outbound`),
    );
    const { outputs } = JSON.parse(readFileSync(join(folder, "terraform.tfstate"), "utf8"));

    expect(rules).toMatchObject([
      {
        to_port: 5432,
        security_group_id: agents?.id,
        referenced_security_group_id: expect.stringContaining(`${database?.id}`),
      },
      {
        to_port: 5432,
        security_group_id: database?.id,
        referenced_security_group_id: expect.stringContaining(`${agents?.id}`),
      },
    ]);
    expect(
      valuesOf("null_resource.Api_", "dependencies").filter((one) => `${one}`.includes("_Outbound_")),
    ).toHaveLength(2);
    expect(outputs.mesos_urls.value).toEqual([`http://${valuesOf("aws_lb.", "dns_name")[0]}`]);
  });

  it("plans no change afterwards", async () => {
    const plan = await terraform("plan");

    expect(plan.replace(/^.*: (?:Refreshing|Read).*\n/gm, "")).toContain("No changes.");
  });

  it("changes nothing else when the resources in dependsOn are replaced", async () => {
    const [ofTask, ofCluster] = ["aws_sqs_queue_redrive_policy.Redrive", "aws_vpc_endpoint.S3"];
    const plan = await terraform("plan", "-refresh=false", `-replace=${ofTask}`, `-replace=${ofCluster}`);

    expect(valuesOf("null_resource.Api_", "dependencies")).toContain(ofTask);
    expect(valuesOf("aws_instance.", "dependencies")).toContain(ofCluster);
    // Every change also replaces the record of the release.
    const release = "terraform_data.Mesos_Launcher_Release_0825BB6A";
    expect(plan.match(/(?<=^ {2}# )\S+(?= (?:will|must) be)/gm)).toEqual([ofTask, ofCluster, release]);
    expect(plan).not.toContain("create replacement and then destroy");
  });

  it("ends with a destroy that leaves the VPC as it was", async () => {
    await terraform("destroy", "-auto-approve", "-refresh=false");

    expect(await inventory(moto)).toEqual(before);
    // The provider ignores some refusals.
    expect(moto.calls().filter((call) => /^\S+ 40[13]/.test(call))).toEqual([]);
  });
});
