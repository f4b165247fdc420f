import { DataAwsSecretsmanagerSecret } from "@cdktf/provider-aws/lib/data-aws-secretsmanager-secret";
import { DbInstance } from "@cdktf/provider-aws/lib/db-instance";
import { KmsKey } from "@cdktf/provider-aws/lib/kms-key";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SecretsmanagerSecret } from "@cdktf/provider-aws/lib/secretsmanager-secret";
import { SsmParameter } from "@cdktf/provider-aws/lib/ssm-parameter";
import { VpcSecurityGroupEgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { Aspects, Fn, TerraformStack, TerraformVariable } from "cdktf";
import { MesosCluster, MesosJob, type MesosJobProps, OutboundProtocol, TaskSecret } from "../../lib";
import { importedCluster, testCluster, testStack } from "../support/stacks";

// The stack's default provider is in eu-west-1.
const stack = testStack();
const provider = new AwsProvider(stack, "Ohio", { alias: "ohio", region: "us-east-2" });
const cidrs = ["10.1.0.0/16"];
const outbound = [
  { port: 3300, lastPort: 3310, cidrs },
  { port: 5432, protocol: OutboundProtocol.UDP, cidrs },
];
const cluster = testCluster(stack, { agentCount: 1, provider, outbound });
const variable = new TerraformVariable(stack, "given", {});
let count = 0;
const newId = () => `id${++count}`;
const database = (engine: string, port?: number) =>
  new DbInstance(stack, newId(), { instanceClass: "db.t4g.micro", engine, port });

function warningsFor(props: Partial<MesosJobProps>): string[] {
  const jobName = newId();
  const job = new MesosJob(TerraformStack.of(props.cluster ?? cluster), jobName, {
    cluster,
    jobName,
    image: "app:1",
    ...props,
  });
  for (const aspect of Aspects.of(job).all) aspect.visit(job);
  return job.node.metadata.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => String(data));
}

const only = (text: string) => (text === "" ? [] : [expect.stringContaining(text)]);

describe("the warning of a closed database", () => {
  const HOST = "shop.c1a2b3c4d5e6.us-east-2.rds.amazonaws.com";
  const postgres = database("postgres");
  const environment = { HOST: postgres.address, URL: `postgres://${postgres.endpoint}/shop` };
  new VpcSecurityGroupEgressRule(stack, "Own", {
    securityGroupId: cluster.agentSecurityGroupId,
    ipProtocol: "tcp",
    fromPort: 1433,
    toPort: 1433,
  });

  it.each([
    ["an attribute", postgres.address, "call allowTo(GROUP, 5432) of the task"],
    ["a function", Fn.join("/", [postgres.endpoint, "shop"]), "(GROUP, 5432)"],
    [
      "a port that only the cluster's own machines have open",
      database("mysql", 5050).address,
      "(GROUP, 5050)",
    ],
    ["JSON", Fn.jsonencode({ a: [], b: {}, c: [null], hosts: [postgres.address] }), "(GROUP, 5432)"],
    ["a list", Fn.join(",", variable.listValue), ""],
    ["a literal", `postgres://${HOST}:5433/shop`, "(GROUP, 5433)"],
    ["a cache", "shop.a1b2c3.ng.0001.use2.cache.amazonaws.com:6379", "(GROUP, 6379)"],
    ["an open port", database("mysql").address, ""],
    ["a port that the program opens itself", database("sqlserver-ex").address, ""],
    ["a port that may be open", `${HOST} ${database("postgres", variable.numberValue).address}`, ""],
    ["another attribute", postgres.arn, ""],
  ])("is right for %s", (_, value, warning) => {
    expect(warningsFor({ environment: { DB: value } })).toEqual(only(warning));
  });

  it("needs no port if the cluster has no rule, and ignores the other hosts of RDS", () => {
    const closed = testCluster(testStack(), { agentCount: 1 });
    const others = ["https://truststore.pki.rds.amazonaws.com/a.pem", "https://rds.us-east-2.amazonaws.com"];

    expect(warningsFor({ cluster: closed, args: [HOST] })).toEqual(only("'args' has the address"));
    expect(warningsFor({ cluster: closed, args: others })).toEqual([]);
  });

  it("comes once in another stack, and not for a cluster whose rules are unknown", () => {
    const other = new TerraformStack(stack.node.root, "other");
    const shared = MesosCluster.fromCluster(other, "Shared", cluster);

    expect(warningsFor({ cluster: shared, environment })).toEqual(only("'environment.HOST' has"));
    expect(warningsFor({ cluster: importedCluster(other), environment })).toEqual([]);
  });
});

describe("the warning of an unreadable secret", () => {
  const { fromParameter, fromSecretsManager } = TaskSecret;
  const arn = (region: string) => `arn:aws:secretsmanager:${region}:123456789012:secret:rds!db-1-a1B2c3`;
  const near = new SecretsmanagerSecret(stack, "Near", { provider });
  const far = new SecretsmanagerSecret(stack, "Far");
  const moved = new SecretsmanagerSecret(stack, "Moved", { region: "us-east-2" });
  const namesake = new DataAwsSecretsmanagerSecret(stack, "Namesake", { provider, name: "shop" });
  namesake.overrideLogicalId("Far");
  const parameter = new SsmParameter(stack, "Parameter", { provider, name: "a", type: "String" });
  const key = new KmsKey(stack, "Key", { provider });
  const FAR = "is in eu-west-1, but the masters read secrets only in us-east-2";

  it.each([
    ["a name", fromSecretsManager(near.name), "got aws_secretsmanager_secret.Near.name, which is no ARN"],
    ["a name with a variable", fromSecretsManager(`shop/${variable.stringValue}`), "pass the secret's 'arn'"],
    ["a parameter's ARN", fromParameter(parameter.arn), "pass the parameter's 'name'"],
    ["a key's id", fromSecretsManager(near.arn, { keyArn: key.keyId }), "pass the key's 'arn'"],
    ["an ARN in another region", fromSecretsManager(arn("eu-west-1")), FAR],
    ["a secret of another provider", fromSecretsManager(far.arn), FAR],
    [
      "a database of another provider",
      fromSecretsManager(database("mysql").masterUserSecret.get(0).secretArn),
      FAR,
    ],
    ["an ARN in the cluster's region", fromSecretsManager(arn("us-east-2")), ""],
    ["an ARN in an unknown region", fromSecretsManager(arn(variable.stringValue)), ""],
    ["a secret of the cluster's provider", fromSecretsManager(near.id, { keyArn: key.arn }), ""],
    ["a secret with a region of its own", fromSecretsManager(moved.arn), ""],
    ["a data source with the id of a resource elsewhere", fromSecretsManager(namesake.arn), ""],
    ["a replica", fromSecretsManager(Fn.replace(far.arn, "eu-west-1", "us-east-2")), ""],
    ["a variable", fromSecretsManager(variable.stringValue), ""],
    ["a parameter's name", fromParameter(parameter.name), ""],
  ])("is right for %s", (_, secret, warning) => {
    expect(warningsFor({ secrets: { A: secret } })).toEqual(only(warning));
  });

  it("is left out if neither the masters' role nor their region is known", () => {
    const secrets = { A: fromSecretsManager(near.name), B: fromSecretsManager(arn("us-east-2")) };

    expect(warningsFor({ cluster: importedCluster(testStack()), secrets })).toEqual([]);
  });
});
