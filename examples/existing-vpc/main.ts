import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { DefaultsVersion, MesosCluster, Network } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "existing-vpc");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });

new MesosCluster(stack, "Mesos", {
  clusterName: "payments",
  defaultsVersion: DefaultsVersion.V11,
  network: Network.fromAttributes(stack, "Network", {
    vpcId: "vpc-0123456789abcdef0",
    vpcCidr: "172.31.0.0/16",
    reservedCidr: "172.31.255.0/26",
    availabilityZones: ["eu-west-1a", "eu-west-1b"],
    publicSubnetIds: ["subnet-0aaaaaaaaaaaaaaaa", "subnet-0bbbbbbbbbbbbbbbb"],
    publicRouteTableIds: ["rtb-0123456789abcdef0", "rtb-0123456789abcdef0"],
  }),
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
});
app.synth();
