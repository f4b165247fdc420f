import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");

// Before you deploy, put in the addresses of your machines, your user there, your private key and your own address.
const cluster = new HostCluster(stack, "Mesos", {
  masters: [{ host: "192.0.2.11" }],
  agents: [{ host: "192.0.2.12" }, { host: "192.0.2.13" }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  router: { cidrs: ["203.0.113.7/32"] },
  clusterName: "my-app",
});

new ComposeApplication(stack, "Application", { cluster });
app.synth();
