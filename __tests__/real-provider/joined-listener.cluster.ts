import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Lb } from "@cdktf/provider-aws/lib/lb";
import { LbListener } from "@cdktf/provider-aws/lib/lb-listener";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { App, TerraformVariable } from "cdktf";
import { readStack } from "../../client/stacks/stack-files";
import type { Block } from "../../client/stacks/template";
import { enforcePolicy } from "../../development/real-provider/enforced-policy";
import { withoutLogins } from "../../development/real-provider/one-project";
import { LoadBalancer, type LoadBalancerProps, TaskRole } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { guideActions, settingsActions } from "../support/documented-permissions";
import { testCluster, testStack } from "../support/stacks";
import { runProgram, type TerraformProject, terraformProject, type TerraformRun } from "../support/terraform";
import { terraformEnvironment } from "./terraform-environment";
import { awsChanges, refused, succeeded } from "./volume-stack";

describe.each(["real", "simulated"])("a LoadBalancer that joins a listener, with the %s provider", (kind) => {
  let project: TerraformProject;
  let moto: Moto | undefined;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    project = await terraformProject();
    if (kind !== "real") return;
    moto = await startMoto(join(project.directory, "calls.log"));
    const keys = await enforcePolicy(moto, [...guideActions(), ...settingsActions()]);
    env = { ...terraformEnvironment(project.directory, moto.url), ...keys };
  });

  afterAll(async () => {
    await moto?.close();
    await project.close();
  });

  /** Runs Terraform on a cluster, a balancer of the user's with an HTTP listener, and a role. */
  function terraform(
    [command, ...args]: [string, ...string[]],
    joined?: Partial<LoadBalancerProps>,
    xffHeaderProcessingMode?: string,
  ): Promise<TerraformRun> {
    const stack = testStack();
    const { privateKeyFile } = storedKeyPair(project.directory, "test");
    const cluster = testCluster(stack, { agentCount: 1, router: { cidrs: [] }, ssh: { privateKeyFile } });
    const { vpcId, publicSubnetIds: subnets } = cluster.network;
    const securityGroups = [new SecurityGroup(stack, "Group", { vpcId }).id];
    const { arn } = new Lb(stack, "Shared", {
      internal: true,
      subnets,
      securityGroups,
      xffHeaderProcessingMode,
    });
    const defaultAction = [
      { type: "fixed-response", fixedResponse: { contentType: "text/plain", statusCode: "404" } },
    ];
    const listener = new LbListener(stack, "Web", {
      loadBalancerArn: arn,
      port: 80,
      protocol: "HTTP",
      defaultAction,
    });
    const cidrs = ["192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "10.1.0.0/16", "2001:db8::/32"];
    if (joined)
      new LoadBalancer(stack, "Balancer", {
        cluster,
        port: 80,
        cidrs,
        listener,
        domainName: "shop.example.com",
        ...joined,
      });
    const prefix = new TerraformVariable(stack, "prefix", { default: "uploads" }).stringValue;
    new TaskRole(stack, "Role", { cluster }).grantRead("arn:aws:s3:::files", `${prefix}/*`);
    const app = App.of(stack);
    app.synth();
    const folder = project.write(withoutLogins(readStack(join(app.outdir, "stacks/test"))));
    const all = ["-input=false", "-parallelism=30", ...args];
    if (kind !== "real") return folder.run(command, ...all);
    return runProgram("terraform", [command, "-no-color", ...all], { cwd: folder.directory, env });
  }

  function deployed(type: string): Block[] {
    const state = readFileSync(join(project.stack("test").directory, "terraform.tfstate"), "utf8");
    const { resources } = JSON.parse(state) as {
      resources: { mode: string; type: string; instances: { attributes: Block }[] }[];
    };
    return resources
      .filter((one) => one.mode === "managed" && one.type === type)
      .flatMap(({ instances }) => instances.map(({ attributes }) => attributes));
  }

  const APPLY: [string, string] = ["apply", "-auto-approve"];
  const byArn = () => ({ listener: deployed("aws_lb_listener")[0]?.arn as string, https: false });

  it("adds rules for its networks to a listener of the same deploy", async () => {
    succeeded(await terraform(APPLY, {}));

    expect(deployed("aws_lb")).toHaveLength(1);
    expect(
      deployed("aws_lb_listener_rule")
        .map(({ priority }) => priority)
        .sort(),
    ).toEqual([1, 2]);
    expect(JSON.stringify(deployed("aws_lb_listener_rule"))).toContain("2001:db8::/32");
  });

  it("finds the same balancer and security group by the listener's ARN", async () => {
    expect(awsChanges(succeeded(await terraform(["plan"], byArn())))).toEqual([]);
  });

  it("stops a plan that takes the listener for HTTPS, lets visitors forge their address, or has too large a policy", async () => {
    const long = `-var=prefix=${"x".repeat(6000)}`;
    const errors = refused(await terraform(["plan", long], { https: true }, "preserve"));

    expect(errors).toContain("'listener' must serve HTTPS on port 443");
    expect(errors).toContain("must append the visitor's address");
    expect(errors).toContain("the role's statements must have at most 10240 characters");
  });

  if (kind === "simulated") {
    it("plays a listener that only the real account has", async () => {
      const listener = "arn:aws:elasticloadbalancing:eu-west-1:123456789012:listener/app/shared/1/2";

      succeeded(await terraform(APPLY, { listener }));
      expect(deployed("aws_lb_listener_rule")).toMatchObject([{ listener_arn: listener }, {}]);
    });
  }

  it("leaves the listener and its balancer when it goes", async () => {
    const changes = awsChanges(succeeded(await terraform(APPLY)));

    expect([...new Set(changes)]).toEqual(
      [
        "lb_listener_rule",
        "lb_target_group",
        "lb_target_group_attachment",
        "vpc_security_group_egress_rule",
        "vpc_security_group_ingress_rule",
      ].map((type) => `aws_${type} destroyed`),
    );
  });
});
