import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { HealthCheck, MesosCluster, MesosJob, MesosTask } from "cdktf-mesos";
import { CostReport, TaskImage, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
const region = "eu-west-1";
new AwsProvider(stack, "Aws", { region });
new CostReport(stack, "Costs", { region });

// Before you deploy, put in your own address, your key pair and its private key.
const myAddresses = ["203.0.113.7/32"];
const cluster = new MesosCluster(stack, "Mesos", {
  keyName: "my-key-pair", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, adminCidrs: myAddresses,
  router: { cidrs: ["0.0.0.0/0"] },
  mastersRunTasks: true, masterType: "t3.small", agentCount: 0, // one machine; to grow, raise it and choose an agentType
  clusterName: "my-app",
});

const password = TaskSecret.fromVariable(stack, "database_password"); // the values are in secrets.auto.tfvars
const volume = cluster.addVolume("data", { sizeGiB: 10 });
const database = new MesosTask(stack, "Database", {
  cluster, taskName: "database", image: "postgres:17", ports: [5432], healthCheck: HealthCheck.tcp(5432),
  secrets: { POSTGRES_PASSWORD: password }, volumes: [{ volume, path: "/var/lib/postgresql/data" }],
});
new VolumeBackup(stack, "Backup", {
  volume, schedule: "04:00", timeZone: "UTC", keep: 14, password: TaskSecret.fromVariable(stack, "backup_password"),
  repository: "/var/backups/my-app", // lost with the volume's agent; for real data, use a bucket: see README.md
});
const image = TaskImage.fromFolder("./web");
const environment = { PGHOST: database.hostName, PGUSER: "postgres" };
new MesosTask(stack, "Web", {
  cluster, taskName: "web", image, environment, secrets: { PGPASSWORD: password },
  links: [database.link({ startAfter: true })], replicas: 2, startTimeoutSec: 180,
  routes: [{ port: 3000, healthPath: "/health" }], // for HTTPS, add host: "www.example.com"
});
new MesosJob(stack, "Nightly", {
  cluster, jobName: "nightly", image, environment, secrets: { PGPASSWORD: password },
  links: [database.link({ startAfter: true })], command: ["node", "nightly.js"], schedule: "03:00", timeZone: "UTC",
});
app.synth();
