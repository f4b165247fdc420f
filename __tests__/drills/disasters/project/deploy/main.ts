// The release in site.ts must be able to deploy this program.
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster, type IVolume, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "home");
const server = { host: "192.168.1.11" };

const cluster = new HostCluster(stack, "Mesos", {
  masters: [server],
  agents: [server],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "admin" },
  router: { cidrs: ["0.0.0.0/0"] },
  clusterName: "home",
});

const notes = new ComposeApplication(stack, "notes", {
  cluster,
  files: ["../compose.yaml"],
  services: { web: { routes: [{ port: 8000 }] } },
});

new VolumeBackup(stack, "Backup", {
  volume: notes.volume as IVolume,
  schedule: app.node.getContext("backupTime") as string,
  timeZone: "UTC",
  keep: 2,
  tries: 1,
  repository: app.node.getContext("repository") as string,
  password: TaskSecret.fromVariable(stack, "backup_password"),
  secrets: {
    AWS_ACCESS_KEY_ID: TaskSecret.fromVariable(stack, "backup_key_id"),
    AWS_SECRET_ACCESS_KEY: TaskSecret.fromVariable(stack, "backup_key"),
  },
});
app.synth();
