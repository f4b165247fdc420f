import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, CostReport, MesosCluster } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
const region = "eu-west-1";
new AwsProvider(stack, "Aws", { region });
new CostReport(stack, "Costs", { region });

// Before you deploy, put in your own address, your key pair and its private key.
const myAddresses = ["203.0.113.7/32"];
const cluster = new MesosCluster(stack, "Mesos", {
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: myAddresses,
  router: { cidrs: myAddresses },
  clusterName: "my-app",
  mastersRunTasks: true,
  masterType: "t3.small",
  agentCount: 0, // one machine; to grow, raise it and choose an agentType
});

new ComposeApplication(stack, "Application", { cluster });
app.synth();
