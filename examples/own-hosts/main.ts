import { App, TerraformStack } from "cdktf";
import { HealthCheck, HostCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "own-hosts");

const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "metal",
  masters: [{ host: "192.168.1.11" }],
  agents: [{ host: "192.168.1.12" }, { host: "192.168.1.13" }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
});
new MesosTask(stack, "Cache", {
  cluster,
  taskName: "cache",
  image: "redis:6.0.17-alpine",
  ports: [6379],
  healthCheck: HealthCheck.tcp(6379),
});
app.synth();
