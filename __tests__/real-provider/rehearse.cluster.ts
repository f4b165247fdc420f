import { join } from "node:path";

import { FIRST_VERSION } from "../../development/real-provider/installed";
import { rehearse } from "../../simulation/rehearsal/rehearse";
import { writeSmallProject } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { useInstalledProvider } from "./terraform-environment";

/**
 * A stack whose providers name accounts, servers and a proxy. It has a machine in a subnet that exists already, a bucket, and a
 * parameter in another region.
 */
const APP = `
const { App, TerraformStack } = require("cdktf");
const { DataAwsAmi } = require("@cdktf/provider-aws/lib/data-aws-ami");
const { Instance } = require("@cdktf/provider-aws/lib/instance");
const { AwsProvider } = require("@cdktf/provider-aws/lib/provider");
const { S3Bucket } = require("@cdktf/provider-aws/lib/s3-bucket");
const { SsmParameter } = require("@cdktf/provider-aws/lib/ssm-parameter");

const app = new App();
const stack = new TerraformStack(app, "small");
const role = "arn:aws:iam::210987654321:role/deploy";
new AwsProvider(stack, "Aws", {
  region: "eu-west-1",
  profile: "production",
  assumeRole: [{ roleArn: role }],
  allowedAccountIds: ["210987654321"],
});
const west = new AwsProvider(stack, "West", {
  alias: "west",
  region: "us-west-2",
  accessKey: "AKIA",
  secretKey: "secret",
  endpoints: [{ ssm: "https://ssm.example.com" }],
  httpsProxy: "http://proxy.example.com:3128",
  assumeRoleWithWebIdentity: [{ roleArn: role, webIdentityTokenFile: "/nowhere" }],
});
const ami = new DataAwsAmi(stack, "Ami", {
  mostRecent: true,
  owners: ["amazon"],
  filter: [
    { name: "name", values: ["al2023-ami-*"] },
    { name: "root-device-type", values: ["ebs"] },
  ],
});
const machine = new Instance(stack, "Machine", {
  ami: ami.id,
  instanceType: "t3.small",
  subnetId: "subnet-0123456789abcdef0",
  associatePublicIpAddress: true,
  tags: { Name: "small-machine" },
  connection: { type: "ssh", host: "\${self.public_ip}", user: "ubuntu", privateKey: "\${file(\\"~/.ssh/id_rsa\\")}" },
  provisioners: [{ type: "remote-exec", inline: ["echo wait-service: web is TASK_RUNNING"] }],
});
new S3Bucket(stack, "Bucket", { bucketPrefix: "small-", tags: { team: "shop" } });
new SsmParameter(stack, "Where", { provider: west, name: "/small/address", type: "String", value: machine.publicIp });
app.synth();
`;

describe("a rehearsal with the real provider", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it("deploys types that the simulated provider does not know, and reaches nothing but itself", async () => {
    const source = join(directory, "project");
    writeSmallProject(source, APP);
    useInstalledProvider(directory, FIRST_VERSION);
    process.env.AWS_PROFILE = "production";
    const lines: string[] = [];

    const report = await rehearse({
      source,
      stacks: ["small"],
      realProvider: true,
      print: (line) => lines.push(line),
    });

    // the network of this test has nothing but loopback, so any request to another server would have failed
    expect(lines.join("\n")).toContain("other resources: 3 of 3 done");
    expect(lines.join("\n")).toContain("web is TASK_RUNNING");
    expect(report.machines).toEqual([
      expect.objectContaining({ name: "small-machine", addresses: [expect.stringMatching(/^127\./)] }),
    ]);
    expect(report).toMatchObject({ success: true, stillInState: [], leftovers: [] });
  });
});
