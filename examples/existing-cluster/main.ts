import { App, TerraformStack } from "cdktf";
import { HealthCheck, MesosCluster, MesosTask, Protection } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "existing-cluster");

const cluster = MesosCluster.fromAttributes(stack, "Mesos", {
  clusterName: "metal",
  masters: [{ host: "10.1.0.11" }, { host: "10.1.0.12" }, { host: "10.1.0.13" }],
  masterUrl: "zk://10.1.0.11:2181,10.1.0.12:2181,10.1.0.13:2181/mesos",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "admin" },
  agentCount: 3,
  agentResources: { cpus: 4, memoryMiB: 6144 },
  // Only agents that this library has set up can isolate tasks.
  protection: Protection.OFF,
});
new MesosTask(stack, "Cache", {
  cluster,
  taskName: "cache",
  image: "redis:6.0.17-alpine",
  ports: [6379],
  healthCheck: HealthCheck.tcp(6379),
});
app.synth();
