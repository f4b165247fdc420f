import "../../../lib/app/plain-packages";
import * as fs from "node:fs";
import * as path from "node:path";
import { App, Fn } from "cdktf";
import {
  HealthCheck,
  type HostCluster,
  MesosJob,
  MesosTask,
  type TaskRoute,
  UpdateStrategy,
} from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { TASK_DOMAIN } from "../../../lib/mesos/task-definitions/task-domain";
import { pullName } from "../images/image-layout";
import { work } from "../jobs/work";
import { POSTGRES } from "../volumes/declared";
import { AUTHORITY, AUTHORITY_PORT, type Declared, NAMES, SHARED_ADDRESS } from "./declared";

/** One stack on hosts of your own: two applications with a name each, and their database. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labRoutes") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "notes",
    router: {
      cidrs: ["0.0.0.0/0"],
      acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir`,
      acmeEmail: declared.acmeEmail,
      sharedAddress: SHARED_ADDRESS,
    },
  });
  if (declared.jobSchedule === undefined) addDatabase(cluster, declared);
  else
    new MesosJob(cluster, "Tick", {
      ...{ ...work(cluster, "1", 1), jobName: "tick" },
      ...{ schedule: declared.jobSchedule, timeZone: "UTC" },
    });
  const { version, replicas, port, stopsFirst = false, moreRoutes = false } = declared;
  const route = { host: NAMES.notes, port, healthPath: "/health" };
  const more: TaskRoute[] = [
    { ...route, host: NAMES.second },
    { ...route, path: "/admin", password: Fn.lower("OPEN-SESAME") },
    { host: NAMES.redirected, redirectTo: `https://${NAMES.notes}` },
  ];
  new MesosTask(cluster, "Notes", {
    ...application(cluster, "notes", version, port),
    replicas,
    routes: [route, ...(moreRoutes ? more : [])],
    updateStrategy: stopsFirst ? UpdateStrategy.STOP_FIRST : undefined,
    startTimeoutSec: version === "bad" ? 30 : undefined,
  });
  new MesosTask(cluster, "Wiki", {
    ...application(cluster, "wiki", "wiki", 8080),
    routes: [{ host: NAMES.wiki, port: 8080 }],
  });
  app.synth();
}

function addDatabase(cluster: HostCluster, declared: Declared): void {
  const volume = cluster.addVolume("database", { host: declared.agents.at(-1), deleteOnRemoval: true });
  new MesosTask(cluster, "Database", {
    ...{ cluster, taskName: "database", image: pullName(POSTGRES), ports: [5432] },
    environment: { ...POSTGRES.environment, POSTGRES_HOST_AUTH_METHOD: "trust" },
    healthCheck: HealthCheck.tcp(5432, { graceSec: 300 }),
    volumes: [{ volume, path: "/var/lib/postgresql/data" }],
  });
}

/** The image has Node.js. */
function application(cluster: HostCluster, taskName: string, version: string, port: number) {
  return {
    ...{ cluster, taskName, image: "weaveworksdemos/front-end:0.3.12", cpus: 0.1, memoryMiB: 128 },
    command: ["/usr/bin/node", "--eval", fs.readFileSync(path.join(__dirname, "application.js"), "utf8")],
    environment: { VERSION: version, PORT: String(port), DATABASE: `database.${TASK_DOMAIN}` },
  };
}

main();
