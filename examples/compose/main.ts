import { join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, MesosCluster, Network, NetworkLoadBalancer } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "compose");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });

const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "blog",
  network: new Network(stack, "Network", { networkName: "blog" }),
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
  router: { cidrs: ["0.0.0.0/0"] },
  agentCount: 2,
});
new NetworkLoadBalancer(stack, "LoadBalancer", { cluster });

new ComposeApplication(stack, "Blog", {
  cluster,
  files: [join(__dirname, "compose.yaml")],
  // The proxy has no data, so it may run on any agent, even if the synth cannot read its image.
  services: { proxy: { replicas: 2, keepImageVolumes: false, routes: [{ host: "blog.example.com" }] } },
});
app.synth();
