import "../../../lib/app/plain-packages";
import * as fs from "node:fs";
import * as path from "node:path";
import { App } from "cdktf";
import { DefaultsVersion, HealthCheck, MesosTask, RouteCertificate } from "../../../lib";
import { TASK_DOMAIN } from "../../../lib/mesos/task-definitions/task-domain";
import { addHostCluster, type HostAddresses } from "../hosts/host-stack";
import { pullName } from "../images/image-layout";
import { POSTGRES } from "../volumes/declared";
import { HOST_PORT, ROUTE, SMALL_MIB, WEB_PORT } from "./declared";

/** Each check starts a process, which takes an emulated processor seconds. */
const CHECKS = { graceSec: 900, intervalSec: 30, timeoutSec: 25 };

/** An emulated processor needs minutes to unpack an image. */
const PATIENT = { cpus: 0.1, startTimeoutSec: 1800 };

/** A web program behind a route, its database with a volume, and two protected tasks that link to nothing. */
function main(): void {
  const app = new App();
  const cluster = addHostCluster(app, app.node.getContext("labKernel") as HostAddresses, {
    ...{ clusterName: "notes", defaultsVersion: DefaultsVersion.V8 },
    router: { cidrs: ["0.0.0.0/0"] },
  });
  new MesosTask(cluster, "Database", {
    ...{
      cluster,
      taskName: "database",
      image: pullName(POSTGRES),
      ports: [5432],
      ...PATIENT,
      memoryMiB: 256,
    },
    environment: { ...POSTGRES.environment, POSTGRES_HOST_AUTH_METHOD: "trust" },
    healthCheck: HealthCheck.tcp(5432, CHECKS),
    volumes: [
      { volume: cluster.addVolume("database", { deleteOnRemoval: true }), path: "/var/lib/postgresql/data" },
    ],
  });
  // The image has Node.js.
  const common = { cluster, image: "weaveworksdemos/front-end:0.3.12", ...PATIENT };
  const server = (port: number) => ({
    ...{ ...common, memoryMiB: 128 },
    command: [
      "/usr/bin/node",
      "--eval",
      fs.readFileSync(path.join(__dirname, "../routes/application.js"), "utf8"),
    ],
    environment: { VERSION: "1", PORT: String(port), DATABASE: `database.${TASK_DOMAIN}` },
  });
  new MesosTask(cluster, "Web", {
    ...{ ...server(WEB_PORT), taskName: "web", links: [{ taskName: "database", port: 5432 }] },
    routes: [{ host: ROUTE, port: WEB_PORT, certificate: RouteCertificate.none() }],
    healthCheck: HealthCheck.http(WEB_PORT, "/health", CHECKS),
  });
  new MesosTask(cluster, "Host", { ...server(HOST_PORT), taskName: "host", hostPorts: [HOST_PORT] });
  new MesosTask(cluster, "Small", {
    ...{ ...common, taskName: "small", memoryMiB: SMALL_MIB },
    command: ["/bin/bash", "-c", fs.readFileSync(path.join(__dirname, "grow.sh"), "utf8")],
    environment: { MEMORY_MIB: String(SMALL_MIB) },
  });
  app.synth();
}

main();
