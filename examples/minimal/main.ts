import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformOutput, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "minimal");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });

const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "minimal",
  agentCount: 1,
  agentType: "t3.small",
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
});
new MesosTask(stack, "Cache", {
  cluster,
  taskName: "cache",
  image: "redis:6.0.17-alpine",
  memoryMiB: 256,
  ports: [6379],
});
new TerraformOutput(stack, "master", { value: cluster.masters[0]?.host });
app.synth();
