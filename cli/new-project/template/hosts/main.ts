import { App, TerraformStack } from "cdktf";
import { HealthCheck, HostCluster, MesosJob, MesosTask } from "cdktf-mesos";
import { TaskImage, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");

// Before you deploy, put in the addresses of your three machines, your user there and your private key.
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "my-app",
  masters: [{ host: "192.0.2.11" }], agents: [{ host: "192.0.2.12" }, { host: "192.0.2.13" }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  router: { cidrs: ["0.0.0.0/0"] },
});

const password = TaskSecret.fromVariable(stack, "database_password"); // the values are in secrets.auto.tfvars
const volume = cluster.addVolume("data");
const database = new MesosTask(stack, "Database", {
  cluster, taskName: "database", image: "postgres:17", ports: [5432], healthCheck: HealthCheck.tcp(5432),
  secrets: { POSTGRES_PASSWORD: password }, volumes: [{ volume, path: "/var/lib/postgresql/data" }],
});
new VolumeBackup(stack, "Backup", {
  volume, schedule: "04:00", timeZone: "UTC", keep: 14, password: TaskSecret.fromVariable(stack, "backup_password"),
  repository: "/var/backups/my-app", // lost with the volume's agent; for real data, use another machine: see README.md
});

const image = TaskImage.fromFolder("./web");
const variables = { PGHOST: database.hostName, PGUSER: "postgres" };
new MesosTask(stack, "Web", {
  cluster, taskName: "web", image, environment: variables, secrets: { PGPASSWORD: password },
  links: [database.link({ startAfter: true })], replicas: 2, spread: true, startTimeoutSec: 180,
  routes: [{ port: 3000, healthPath: "/health" }], // for HTTPS, add host: "www.example.com"
});
new MesosJob(stack, "Nightly", {
  cluster, jobName: "nightly", image, environment: variables, secrets: { PGPASSWORD: password },
  links: [database.link({ startAfter: true })], command: ["node", "nightly.js"], schedule: "03:00", timeZone: "UTC",
});
app.synth();
