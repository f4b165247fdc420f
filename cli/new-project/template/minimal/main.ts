import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "my-app", agentType: "t3.small",
  keyName: "my-key-pair", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, adminCidrs: ["203.0.113.7/32"],
});
new MesosTask(stack, "Payment", { cluster, taskName: "payment", image: "weaveworksdemos/payment:0.4.3", command: ["/app", "-port=80"], memoryMiB: 256 });
app.synth();
