import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { DefaultsVersion, MesosCluster, MesosTask, Network } from "cdktf-mesos";

const app = new App();
const ssh = { privateKeyFile: "~/.ssh/id_ed25519" };

const machines = new TerraformStack(app, "machines");
new AwsProvider(machines, "Aws", { region: "eu-west-1" });
const mesos = new MesosCluster(machines, "Mesos", {
  clusterName: "payments",
  defaultsVersion: DefaultsVersion.V10,
  network: new Network(machines, "Network", { networkName: "payments" }),
  agentCount: 2,
  keyName: "my-key-pair",
  ssh,
  adminCidrs: ["203.0.113.7/32"],
});

const services = new TerraformStack(app, "services");
const cluster = MesosCluster.fromAttributes(services, "Mesos", {
  clusterName: mesos.clusterName,
  masters: mesos.masters,
  masterUrl: mesos.masterUrl,
  ssh,
  agentCount: 2,
  agentResources: mesos.agentResources,
  defaultsVersion: mesos.defaultsVersion,
});
new MesosTask(services, "Cache", { cluster, taskName: "cache", image: "redis:6.0.17-alpine", ports: [6379] });
app.synth();
