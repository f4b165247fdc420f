import { IamRole } from "@cdktf/provider-aws/lib/iam-role";
import { RouteTable } from "@cdktf/provider-aws/lib/route-table";
import { SecurityGroup, type SecurityGroupConfig } from "@cdktf/provider-aws/lib/security-group";
import { type TerraformStack, Testing } from "cdktf";
import { type IMesosCluster, MesosTask, type MesosTaskProps, TaskSecret } from "../../lib";
import { importedCluster, testCluster, testNetwork, testStack } from "../support/stacks";

const RULES = [{ protocol: "tcp", fromPort: 5432, toPort: 5432, cidrBlocks: ["192.0.2.0/24"] }];

function task(stack: TerraformStack, cluster: IMesosCluster, props: Partial<MesosTaskProps> = {}): MesosTask {
  return new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", ...props });
}

function allowed(config: SecurityGroupConfig, later?: (group: SecurityGroup) => void): () => string {
  const stack = testStack();
  const group = new SecurityGroup(stack, "Database", config);
  task(stack, testCluster(stack)).allowTo(group, 5432);
  later?.(group);
  return () => Testing.synth(stack, true);
}

it.each([
  ["inline rules", () => allowed({ ingress: RULES })],
  ["an empty list of them", () => allowed({ ingress: [] })],
  ["rules that come after the call", () => allowed({}, (group) => group.putIngress(RULES))],
  ["an override", () => allowed({}, (group) => group.addOverride("ingress", []))],
])("allowTo refuses a group with %s", (_, declare) => {
  expect(declare()).toThrow(
    /test\/Database: 'ingress' must be left out, because Terraform would delete what test\/Cluster adds.*VpcSecurityGroupIngressRule/,
  );
});

it("allowTo accepts inline rules that leave ours alone", () => {
  expect(allowed({ egress: RULES })).not.toThrow();
  expect(allowed({ ingress: RULES, lifecycle: { ignoreChanges: ["ingress"] } })).not.toThrow();
});

it("allowTo refuses a group with count", () => {
  expect(allowed({ count: 2 })).toThrow("'target' must be one instance, got test/Database");
});

it("outbound refuses such a group too, but a bastion's group gets no rule", () => {
  const declare = (use: (id: string) => object) => () => {
    const stack = testStack();
    testCluster(stack, use(new SecurityGroup(stack, "Other", { ingress: RULES, egress: RULES }).id));
    Testing.synth(stack, true);
  };

  expect(declare((securityGroupId) => ({ outbound: [{ port: 5432, securityGroupId }] }))).toThrow(
    "Other: 'ingress'",
  );
  expect(declare((bastionSecurityGroupId) => ({ bastionSecurityGroupId }))).not.toThrow();
});

it("inline policies are refused in a role that gets rights", () => {
  const stack = testStack();
  const role = new IamRole(stack, "Masters", {
    assumeRolePolicy: "{}",
    inlinePolicy: [{ name: "own", policy: "{}" }],
  });
  const secrets = { PASSWORD: TaskSecret.fromSecretsManager("password") };
  task(stack, importedCluster(stack, { masterRoleArn: role.arn }), { secrets });

  expect(() => Testing.synth(stack, true)).toThrow("test/Masters: 'inlinePolicy' must be left out");
});

it("inline routes are refused in a table of the network", () => {
  const stack = testStack();
  const table = testNetwork(stack)
    .node.findAll()
    .find((one) => one instanceof RouteTable);
  table?.putRoute([{ cidrBlock: "10.9.0.0/16", vpcPeeringConnectionId: "pcx-1" }]);

  expect(() => Testing.synth(stack, true)).toThrow("'route' must be left out");
});
