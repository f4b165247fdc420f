import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, DefaultsVersion, MesosCluster, Network, NetworkLoadBalancer } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new NullProvider(stack, "Null");

// Before you deploy, put in your own address, your key pair and its private key.
const myAddress = "203.0.113.7/32";
const cluster = new MesosCluster(stack, "Mesos", {
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: [myAddress],
  router: { cidrs: [myAddress] }, // only you reach the routes; for everyone, write "0.0.0.0/0"
  clusterName: "my-app",
  network: new Network(stack, "Network", { networkName: "my-app" }),
  agentType: "t3.medium",
  agentCount: 2,
  defaultsVersion: DefaultsVersion.V10,
});
new NetworkLoadBalancer(stack, "LoadBalancer", { cluster });

new ComposeApplication(stack, "Application", { cluster });
app.synth();
