import "../../../lib/app/plain-packages";
import * as path from "node:path";
import { App, Aspects } from "cdktf";
import {
  HealthCheck,
  type IVolume,
  type MesosCluster,
  MesosJob,
  MesosTask,
  PortProtocol,
  SecurityCheck,
  SecurityGuard,
  TaskFile,
  TaskSecret,
} from "../../../lib";
import { MesosStack, readContext, StateLocation } from "../../../lib/app";
import { pullName } from "../images/image-layout";
import {
  ASK_DB,
  CLIENTS,
  type Declared,
  DOWNLOAD_BYTES,
  IMAGES,
  OVERLAP_FILE,
  PID_FILE,
  PORTS,
  RECORD_CHECK,
  SECRET_VARIABLE,
} from "./declared";

const CHECKS = { graceSec: 300, timeoutSec: 30 };
const ALLOWED = [`${CLIENTS.allowed}/32`];
/** `web` and `reader` share a network, because `web` forwards requests to `reader`. */
const networks = ["default"];
/** Clients link to all three databases, so that protection cannot hide a name that points to the wrong one. */
const EVERY_DB = ["blog-db", "shop-db", "db"].map((taskName) => ({ taskName, port: 6379 }));

/** The stack `mesos` of the app, with the applications `blog` and `shop`, and two tasks outside them. */
function main(): void {
  const app = new App();
  const { settings, artifacts } = readContext(
    process.env,
    app.node.getAllContext() as Record<string, unknown>,
  );
  const declared = app.node.getContext("labContainers") as Declared;
  const state = StateLocation.from(process.cwd(), undefined, process.env);
  const stack = new MesosStack(app, "mesos", settings, state, artifacts);
  const cluster = stack.node.findChild("Cluster") as MesosCluster;
  const token = TaskFile.fromSecret(TaskSecret.fromVariable(stack, SECRET_VARIABLE), { mode: "0400" });
  const shared = cluster.addVolume("shared", { deleteOnRemoval: true });
  addBlog(cluster, declared, token, shared);
  addShop(cluster, token, shared);
  new MesosTask(stack, "Db", redis(cluster, "db"));
  addPostgres(cluster, declared);
  const guard = Aspects.of(stack).all.find((aspect) => aspect instanceof SecurityGuard);
  const { path: database } = cluster.node.findChild(declared.database).node;
  guard?.accept(database, SecurityCheck.UNPINNED_ARTIFACT, "A drill restarts it without its registry.");
  app.synth();
}

function addBlog(cluster: MesosCluster, { version }: Declared, token: TaskFile, volume: IVolume): void {
  const application = "blog";
  new MesosTask(cluster, "Web", {
    ...nginx(cluster, version, token),
    taskName: "web",
    application,
    networks,
    links: EVERY_DB,
    routes: [{ port: 80 }],
    drainSec: 0,
    killGraceSec: 60,
    publishedPorts: [{ port: PORTS.udp, taskPort: 7000, protocol: PortProtocol.UDP, cidrs: ALLOWED }],
    startTimeoutSec: version === "bad" ? 30 : undefined,
  });
  new MesosTask(cluster, "Reader", {
    ...nginx(cluster, "reader", token),
    taskName: "reader",
    application,
    networks,
    aliases: ["uploads"],
    volumes: [{ volume, path: "/srv/shared", subPath: "public", readOnly: true }],
  });
  new MesosTask(cluster, "BlogDb", {
    ...redis(cluster, "blog-db"),
    application,
    aliases: ["db"],
    publishedPorts: [{ port: PORTS.redis, taskPort: 6379, cidrs: ALLOWED }],
  });
}

function addShop(cluster: MesosCluster, token: TaskFile, volume: IVolume): void {
  const application = "shop";
  new MesosTask(cluster, "ShopDb", { ...redis(cluster, "shop-db"), application, aliases: ["db"] });
  const writer = {
    cluster,
    application,
    image: pullName(IMAGES.redis),
    user: "root",
    links: EVERY_DB,
    volumes: [{ volume, path: "/shared" }],
    workingDirectory: "/shared",
  };
  new MesosTask(cluster, "Writer", {
    ...writer,
    taskName: "writer",
    keepImageVolumes: false,
    args: ["sleep", "infinity"],
  });
  const report = `{ ${ASK_DB}; getent hosts reporter; sha256sum /run/secrets/token; } | tee public/report`;
  new MesosJob(cluster, "Report", {
    ...writer,
    jobName: "report",
    aliases: ["reporter"],
    runOnDeploy: false,
    files: { "/report.sh": TaskFile.fromText(report), "/run/secrets/token": token },
    args: ["sh", "/report.sh"],
  });
}

function addPostgres(cluster: MesosCluster, { database, stopsSlowly }: Declared): void {
  const volume = cluster.addVolume("database", { deleteOnRemoval: true });
  // PostgreSQL's own lock does not notice a server in another container.
  const lock = `exec 9>/var/lib/postgresql/lock; flock --nonblock 9 || touch ${OVERLAP_FILE}`;
  // With another id too, Terraform creates the new task while it destroys the old one.
  new MesosTask(cluster, database, {
    cluster,
    taskName: database,
    image: pullName(IMAGES.postgres),
    shellCommand: `${lock}; exec docker-entrypoint.sh postgres`,
    environment: { ...IMAGES.postgres.environment, POSTGRES_HOST_AUTH_METHOD: "trust" },
    files: { "/docker-entrypoint-initdb.d": ownFile("initdb.d") },
    volumes: [{ volume, path: "/var/lib/postgresql" }],
    publishedPorts: [{ port: PORTS.postgres, taskPort: 5432, cidrs: ["10.0.0.0/8"] }],
    healthCheck: HealthCheck.exec(["pg_isready", "--host=127.0.0.1", "--username=postgres"], CHECKS),
    ...(stopsSlowly ? { stopSignal: "SIGTERM", killGraceSec: 20 } : { killGraceSec: 120 }),
  });
}

function nginx(cluster: MesosCluster, version: string, token: TaskFile) {
  const location = version === "bad" ? "mistake;" : `location = /version { return 200 "${version}"; }`;
  return {
    cluster,
    image: pullName(IMAGES.nginx),
    healthCheck: HealthCheck.fromImage(CHECKS),
    files: {
      "/etc/nginx/nginx.conf": ownFile("nginx.conf"),
      "/etc/nginx/version.conf": TaskFile.fromText(location),
      "/srv/site": ownFile("site"),
      "/srv/download": TaskFile.fromText("x".repeat(DOWNLOAD_BYTES)),
      "/run/secrets/token": token,
    },
    readOnlyRoot: true,
    tmpfs: [{ path: "/var/cache/nginx", sizeMiB: 8 }],
    sharedMemoryMiB: 16,
    memoryMiB: 128,
    memoryLimitMiB: 512,
    ulimits: { nofile: { soft: 1000, hard: 2000 } },
    capabilities: ["NET_BIND_SERVICE"],
  };
}

/** A Redis that has its task's name as `dbfilename`. Its settings are in a folder that is named like the program. */
function redis(cluster: MesosCluster, taskName: string) {
  const settings = ["protected-mode no", 'save ""', `pidfile ${PID_FILE}`, `dbfilename ${taskName}`];
  return {
    cluster,
    taskName,
    image: pullName(IMAGES.redis),
    keepImageVolumes: false,
    ports: [6379],
    workingDirectory: "/task",
    args: ["redis-server", "redis-server/redis.conf"],
    files: { "/task/redis-server/redis.conf": TaskFile.fromText(settings.join("\n")) },
    healthCheck: HealthCheck.exec(["sh", "-c", `${RECORD_CHECK} && redis-cli PING`], CHECKS),
  };
}

function ownFile(name: string): TaskFile {
  return TaskFile.fromPath(path.join(__dirname, "files", name));
}

main();
