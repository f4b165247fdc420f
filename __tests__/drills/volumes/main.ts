import "../../../lib/app/plain-packages";
import { App, TerraformVariable } from "cdktf";
import { HealthCheck, MesosCluster, MesosTask, TaskSecret, VolumeBackup } from "../../../lib";
import { MesosStack, readContext, StateLocation } from "../../../lib/app";
import { addWriterTask } from "../hosts/volume-program";
import { pullName } from "../images/image-layout";
import { DATABASE, type Declared, KEEP, PASSWORD_VARIABLE, PORT, POSTGRES } from "./declared";

/** The stack `mesos` of the app, with two tasks on its first agent: PostgreSQL on a disk, and the writer on another disk and a folder. */
function main(): void {
  const app = new App();
  const { settings, artifacts } = readContext(
    process.env,
    app.node.getAllContext() as Record<string, unknown>,
  );
  const { version, useKeptData, repository } = app.node.getContext("labVolumes") as Declared;
  const state = StateLocation.from(process.cwd(), undefined, process.env);
  const stack = new MesosStack(app, "mesos", settings, state, artifacts);
  const cluster = stack.node.findChild("Cluster") as MesosCluster;
  const disk = (name: string) => cluster.addVolume(name, { sizeGiB: 1, useKeptData });
  const database = disk(DATABASE);
  new MesosTask(stack, "Database", {
    cluster,
    taskName: DATABASE,
    image: pullName(POSTGRES),
    hostPorts: [PORT],
    environment: {
      ...POSTGRES.environment,
      POSTGRES_HOST_AUTH_METHOD: "trust",
      PGPORT: String(PORT),
      VERSION: version,
    },
    healthCheck: HealthCheck.tcp(PORT, { graceSec: 300, timeoutSec: 30 }),
    volumes: [{ volume: database, path: "/var/lib/postgresql/data" }],
  });
  const filled = cluster.addVolume("filled", { deleteOnRemoval: true });
  addWriterTask(cluster, version, { lines: disk("lines"), filled });
  if (repository !== undefined) {
    const variable = new TerraformVariable(stack, PASSWORD_VARIABLE, { type: "string", sensitive: true });
    variable.addOverride("ephemeral", true);
    const password = TaskSecret.fromTerraform(variable.stringValue);
    for (const volume of [database, filled]) {
      new VolumeBackup(stack, `Backup-${volume.volumeName}`, {
        volume,
        schedule: "minutely",
        timeZone: "UTC",
        keep: KEEP,
        repository,
        password,
        memoryMiB: 256,
      });
    }
  }
  app.synth();
}

main();
