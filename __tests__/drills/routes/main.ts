import "../../../lib/app/plain-packages";
import { App, Fn } from "cdktf";
import {
  HealthCheck,
  type HostCluster,
  MesosJob,
  MesosTask,
  RouteProtocol,
  type TaskRoute,
  UpdateStrategy,
} from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { work } from "../jobs/work";
import {
  AUTHORITY,
  AUTHORITY_PORT,
  type Declared,
  LOG_MIB,
  LOGIN_LIMIT,
  NAMES,
  SHARED_ADDRESS,
} from "./declared";
import { databaseTask, notesTask } from "./notes-tasks";

/** One stack on hosts of your own: two applications with a name each, and their database. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labRoutes") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "notes",
    router: {
      cidrs: ["0.0.0.0/0", ...(declared.ipv6Cidrs ?? [])],
      acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir`,
      sharedAddress: SHARED_ADDRESS,
      requestLogMiB: LOG_MIB,
    },
  });
  if (declared.jobSchedule === undefined) addDatabase(cluster, declared);
  else
    new MesosJob(cluster, "Tick", {
      ...work(cluster, "1", 1),
      jobName: "tick",
      schedule: declared.jobSchedule,
      timeZone: "UTC",
    });
  const { version, replicas, port, stopsFirst = false, moreRoutes = false } = declared;
  const route = { host: NAMES.notes, port, healthPath: "/health" };
  const more: TaskRoute[] = [
    { ...route, host: NAMES.second, bypasses: [NAMES.notes, `${NAMES.notes}/admin`] },
    { ...route, path: "/admin", password: Fn.lower("OPEN-SESAME") },
    { host: NAMES.redirected, redirectTo: `https://${NAMES.notes}` },
  ];
  const links = declared.jobSchedule === undefined ? [{ taskName: "database", port: 5432 }] : [];
  new MesosTask(cluster, "Notes", {
    ...notesTask(cluster, "notes", version, port),
    replicas,
    links,
    routes: [{ ...route, rateLimits: [LOGIN_LIMIT] }, ...(moreRoutes ? more : [])],
    updateStrategy: stopsFirst ? UpdateStrategy.STOP_FIRST : undefined,
    canary: declared.hasCanary ? {} : undefined,
    startTimeoutSec: version === "bad" ? 30 : undefined,
  });
  new MesosTask(cluster, "Wiki", {
    ...notesTask(cluster, "wiki", "wiki", 8080),
    links,
    routes: [{ host: NAMES.wiki, port: 8080 }],
  });
  if (declared.echoVersion !== undefined)
    new MesosTask(cluster, "Echo", {
      ...notesTask(cluster, "echo", declared.echoVersion, 50051, "echo-server.js"),
      routes: [{ host: NAMES.echo, port: 50051, protocol: RouteProtocol.HTTP2 }],
    });
  app.synth();
}

function addDatabase(cluster: HostCluster, declared: Declared): void {
  const volume = cluster.addVolume("database", { host: declared.agents.at(-1), deleteOnRemoval: true });
  new MesosTask(cluster, "Database", {
    ...databaseTask(cluster, volume),
    healthCheck: HealthCheck.tcp(5432, { graceSec: 300 }),
  });
}

main();
