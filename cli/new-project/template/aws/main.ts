import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { HealthCheck, MesosCluster, MesosJob, MesosTask } from "cdktf-mesos";
import { CostReport, TaskImage, TaskRole, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
const region = "eu-west-1";
new AwsProvider(stack, "Aws", { region });
new CostReport(stack, "Costs", { region });

// Before you deploy, put in your own address, your key pair and its private key.
const myAddresses = ["203.0.113.7/32"];
const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "my-app", keyName: "my-key-pair", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, adminCidrs: myAddresses,
  router: { cidrs: ["0.0.0.0/0"] },
  mastersRunTasks: true, masterType: "t3.small", agentCount: 0, // one machine; to grow, raise it and choose an agentType
});

const password = TaskSecret.fromVariable(stack, "database_password"); // the values are in secrets.auto.tfvars
const volume = cluster.addVolume("data", { sizeGiB: 10 });
const database = new MesosTask(stack, "Database", {
  cluster, taskName: "database", image: "postgres:17", ports: [5432], healthCheck: HealthCheck.tcp(5432),
  secrets: { POSTGRES_PASSWORD: password }, volumes: [{ volume, path: "/var/lib/postgresql/data" }],
});
const bucket = "backups-my-app-00000000"; // the first deploy creates it, and a destroy leaves it
new VolumeBackup(stack, "Backup", {
  volume, schedule: "04:00", timeZone: "UTC", keep: 14, password: TaskSecret.fromVariable(stack, "backup_password"),
  repository: `s3:s3.${region}.amazonaws.com/${bucket}`, environment: { AWS_DEFAULT_REGION: region },
  role: new TaskRole(stack, "BackupRole", { cluster, statements: [
    { actions: ["s3:CreateBucket", "s3:ListBucket", "s3:GetBucketLocation"], resources: [`arn:aws:s3:::${bucket}`] },
    { actions: ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], resources: [`arn:aws:s3:::${bucket}/*`] }] }),
});
const image = TaskImage.fromFolder("./web");
const variables = { PGHOST: database.hostName, PGUSER: "postgres" };
new MesosTask(stack, "Web", {
  cluster, taskName: "web", image, environment: variables, secrets: { PGPASSWORD: password },
  links: [database.link({ startAfter: true })], replicas: 2, startTimeoutSec: 180,
  routes: [{ port: 3000, healthPath: "/health" }], // for HTTPS, add host: "www.example.com"
});
new MesosJob(stack, "Nightly", {
  cluster, jobName: "nightly", image, environment: variables, secrets: { PGPASSWORD: password },
  links: [database.link({ startAfter: true })], command: ["node", "nightly.js"], schedule: "03:00", timeZone: "UTC",
});
app.synth();
