import "../../../lib/app/plain-packages";
import * as fs from "node:fs";
import * as path from "node:path";
import { App } from "cdktf";
import { CONTAINER, type WithContainer } from "../../../lib/task/properties/task-rules";
import { HealthCheck, MesosTask, RouteCertificate } from "../../../lib";
import { addHostCluster, type HostAddresses } from "../hosts/host-stack";
import { pullName } from "../images/image-layout";
import { databaseTask, NODE_IMAGE, notesTask } from "../routes/notes-tasks";
import { HOST_LIMIT_MIB, HOST_PORT, LATEST_POSTGRES, ROUTE, SMALL_MIB, WEB_PORT } from "./declared";

/** Each check starts a process, which takes an emulated processor seconds. */
const CHECKS = { graceSec: 900, intervalSec: 30, timeoutSec: 25 };

/** An emulated processor needs minutes to unpack an image. */
const PATIENT = { cpus: 0.1, startTimeoutSec: 1800 };

/** A web program behind a route, its database with a volume, and two protected tasks that link to nothing. */
function main(): void {
  const app = new App();
  const cluster = addHostCluster(app, app.node.getContext("labKernel") as HostAddresses, {
    clusterName: "notes",
    router: { cidrs: ["0.0.0.0/0"] },
  });
  new MesosTask(cluster, "Database", {
    ...databaseTask(cluster, cluster.addVolume("database", { deleteOnRemoval: true })),
    image: pullName(LATEST_POSTGRES),
    // Unlike the official image, this one has all its data in the mounted folder.
    keepImageVolumes: false,
    ...PATIENT,
    memoryMiB: 256,
    healthCheck: HealthCheck.tcp(5432, CHECKS),
  });
  const server = (taskName: string, port: number) => ({
    ...notesTask(cluster, taskName, "1", port),
    ...PATIENT,
  });
  new MesosTask(cluster, "Web", {
    ...server("web", WEB_PORT),
    links: [{ taskName: "database", port: 5432 }],
    routes: [{ host: ROUTE, port: WEB_PORT, certificate: RouteCertificate.none() }],
    healthCheck: HealthCheck.http(WEB_PORT, "/health", CHECKS),
  });
  const host = server("host", HOST_PORT);
  // As for a Compose service with `cpus` and `pids_limit`.
  const limits: WithContainer = { [CONTAINER]: { cpuLimit: 1.5, processLimit: 300 } };
  new MesosTask(cluster, "Host", {
    ...host,
    hostPorts: [HOST_PORT],
    memoryLimitMiB: HOST_LIMIT_MIB,
    ...limits,
  });
  new MesosTask(cluster, "Small", {
    cluster,
    taskName: "small",
    image: NODE_IMAGE,
    ...PATIENT,
    memoryMiB: SMALL_MIB,
    command: ["/bin/bash", "-c", fs.readFileSync(path.join(__dirname, "grow.sh"), "utf8")],
    environment: { MEMORY_MIB: String(SMALL_MIB) },
  });
  app.synth();
}

main();
