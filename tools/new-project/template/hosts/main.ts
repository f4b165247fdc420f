import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack, TerraformVariable } from "cdktf";
import { DefaultsVersion, HealthCheck, HostCluster, MesosJob, MesosTask } from "cdktf-mesos";
import { TaskImage, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
new NullProvider(stack, "Null");

// Before you deploy, put in the addresses of your three machines, your user there and your private key.
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "my-app",
  defaultsVersion: DefaultsVersion.V6,
  masters: [{ host: "192.0.2.11" }],
  agents: [{ host: "192.0.2.12" }, { host: "192.0.2.13" }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  router: { cidrs: ["0.0.0.0/0"] },
});

// The values are in secrets.auto.tfvars. Terraform keeps ephemeral variables out of its state.
function secret(name: string): TaskSecret {
  const variable = new TerraformVariable(stack, name, { type: "string", sensitive: true });
  variable.addOverride("ephemeral", true);
  return TaskSecret.fromTerraform(variable.stringValue);
}
const password = secret("database_password");

const volume = cluster.addVolume("data");
new MesosTask(stack, "Database", {
  cluster,
  taskName: "database",
  image: "postgres:17",
  secrets: { POSTGRES_PASSWORD: password },
  ports: [5432],
  healthCheck: HealthCheck.tcp(5432),
  volumes: [{ volume, path: "/var/lib/postgresql/data" }],
});
// This folder is lost with the volume's agent. For real data, use another machine: see README.md.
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
