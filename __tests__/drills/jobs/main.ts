import "../../../lib/app/plain-packages";
import { App, Fn } from "cdktf";
import { MesosJob, MesosTask, TaskSecret } from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { type Declared, SECRET, TIME_ZONE, UNTIL_ENDED } from "./declared";
import { work } from "./work";

/** One stack on hosts of your own: a service with its migration, a daily job, a job that the events copy, and one that is removed. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labJobs") as Declared;
  const { version } = declared;
  const cluster = addHostCluster(app, declared, { clusterName: "jobs" });
  new MesosJob(cluster, "Migrate", {
    ...work(cluster, version, version === "1" ? 1 : UNTIL_ENDED),
    jobName: "migrate",
  });
  new MesosTask(cluster, "App", {
    ...work(cluster, version, UNTIL_ENDED),
    taskName: "app",
    startAfterJobs: ["migrate"],
  });
  const volume = cluster.addVolume("backups", { host: declared.agents.at(-1), deleteOnRemoval: true });
  new MesosJob(cluster, "Backup", {
    ...work(cluster, "1", 1),
    jobName: "backup",
    schedule: declared.backupAt,
    timeZone: TIME_ZONE,
    volumes: [{ volume, path: "/data" }],
    secrets: { SECRET: TaskSecret.fromTerraform(Fn.lower(SECRET.toUpperCase())) },
  });
  new MesosJob(cluster, "Model", { ...work(cluster, "1", 1), jobName: "model", runOnDeploy: false });
  if (declared.withoutOld !== true)
    new MesosJob(cluster, "Old", { ...work(cluster, "1", UNTIL_ENDED), jobName: "old", runOnDeploy: false });
  app.synth();
}

main();
