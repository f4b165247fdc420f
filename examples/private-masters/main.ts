import { DataAwsAmi } from "@cdktf/provider-aws/lib/data-aws-ami";
import { Instance } from "@cdktf/provider-aws/lib/instance";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { App, TerraformOutput, TerraformStack } from "cdktf";
import { MesosCluster, NatGateways, Network } from "cdktf-mesos";

const KEY_NAME = "my-key-pair";

const app = new App();
const stack = new TerraformStack(app, "private-masters");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });

const network = new Network(stack, "Network", {
  networkName: "payments",
  zones: 3,
  natGateways: NatGateways.ONE_PER_ZONE,
});

// With its rules inside it, the group keeps the way to the machines open until they are destroyed.
const bastionGroup = new SecurityGroup(stack, "BastionGroup", {
  vpcId: network.vpcId,
  ingress: [{ protocol: "tcp", fromPort: 22, toPort: 22, cidrBlocks: ["203.0.113.7/32"] }],
  egress: [{ protocol: "-1", fromPort: 0, toPort: 0, cidrBlocks: ["0.0.0.0/0"] }],
});
const ubuntu = new DataAwsAmi(stack, "Ubuntu", {
  mostRecent: true,
  owners: ["099720109477"], // Canonical
  filter: [{ name: "name", values: ["ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-*"] }],
});
const bastion = new Instance(stack, "Bastion", {
  ami: ubuntu.id,
  instanceType: "t3.nano",
  keyName: KEY_NAME,
  subnetId: network.publicSubnetIds[0],
  associatePublicIpAddress: true,
  vpcSecurityGroupIds: [bastionGroup.id],
  metadataOptions: { httpTokens: "required" },
  rootBlockDevice: { encrypted: true },
  lifecycle: { ignoreChanges: ["ami"] }, // a newer image does not replace it
  tags: { Name: "payments-bastion" },
});

const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "payments",
  network,
  masterCount: 3,
  keyName: KEY_NAME,
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", bastionHost: bastion.publicIp },
  adminCidrs: [],
  bastionSecurityGroupId: bastionGroup.id,
});
new TerraformOutput(stack, "bastion", { value: bastion.publicIp });
new TerraformOutput(stack, "masters", { value: cluster.masterAddresses });
app.synth();
