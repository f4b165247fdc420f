import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack, TerraformVariable } from "cdktf";
import { DefaultsVersion, HealthCheck, MesosCluster, MesosJob, MesosTask, Network } from "cdktf-mesos";
import { NetworkLoadBalancer, TaskImage, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new NullProvider(stack, "Null");

// One master and two agents. Before you deploy, put in your key pair, its private key and your own address.
const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "my-app",
  defaultsVersion: DefaultsVersion.V6,
  network: new Network(stack, "Network", { networkName: "my-app" }),
  agentCount: 2,
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
  router: { cidrs: ["0.0.0.0/0"] },
});
new NetworkLoadBalancer(stack, "LoadBalancer", { cluster });

// The values are in secrets.auto.tfvars. Terraform keeps ephemeral variables out of its state.
function secret(name: string): TaskSecret {
  const variable = new TerraformVariable(stack, name, { type: "string", sensitive: true });
  variable.addOverride("ephemeral", true);
  return TaskSecret.fromTerraform(variable.stringValue);
}
const password = secret("database_password");

const volume = cluster.addVolume("data", { sizeGiB: 10 });
new MesosTask(stack, "Database", {
  cluster,
  taskName: "database",
  image: "postgres:17",
  secrets: { POSTGRES_PASSWORD: password },
  ports: [5432],
  healthCheck: HealthCheck.tcp(5432),
  volumes: [{ volume, path: "/var/lib/postgresql/data" }],
});
// This folder is lost with the volume's agent. For real data, use a bucket: see README.md.
const backups = { repository: "/var/backups/my-app", password: secret("backup_password"), keep: 14 };
new VolumeBackup(stack, "Backup", { ...backups, volume, schedule: "04:00", timeZone: "UTC" });

const web = {
  cluster,
  image: TaskImage.fromFolder("./web"),
  environment: { PGHOST: "database.mesos-executeinstance.weave.local", PGUSER: "postgres" },
  secrets: { PGPASSWORD: password },
  links: [{ taskName: "database", port: 5432, startAfter: true }],
};
// For HTTPS, add your domain to the route: host: "www.example.com"
const routes = [{ port: 3000, healthPath: "/health" }];
const scaling = { replicas: 2, spread: true, startTimeoutSec: 180 };
new MesosTask(stack, "Web", { ...web, ...scaling, taskName: "web", routes });
const nightly = { command: ["node", "nightly.js"], schedule: "03:00", timeZone: "UTC" };
new MesosJob(stack, "Nightly", { ...web, ...nightly, jobName: "nightly" });
app.synth();
