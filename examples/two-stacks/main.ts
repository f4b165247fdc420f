import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask, Network } from "cdktf-mesos";

const app = new App();

const machines = new TerraformStack(app, "machines");
new AwsProvider(machines, "Aws", { region: "eu-west-1" });
const mesos = new MesosCluster(machines, "Mesos", {
  clusterName: "payments",
  network: new Network(machines, "Network", { networkName: "payments" }),
  agentCount: 2,
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
});

const services = new TerraformStack(app, "services");
const cluster = MesosCluster.fromCluster(services, "Mesos", mesos);
new MesosTask(services, "Cache", { cluster, taskName: "cache", image: "redis:6.0.17-alpine", ports: [6379] });
app.synth();
