import * as fs from "node:fs";
import * as path from "node:path";
import type { HostCluster, IVolume, MesosTaskProps } from "../../../lib";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import { pullName } from "../images/image-layout";
import { POSTGRES } from "../volumes/declared";

/** An image that has Node.js. */
export const NODE_IMAGE = "weaveworksdemos/front-end:0.3.12";

/** The task "database": PostgreSQL on a volume, without a password. */
export function databaseTask(cluster: HostCluster, volume: IVolume): MesosTaskProps {
  return {
    cluster,
    taskName: "database",
    image: pullName(POSTGRES),
    ports: [5432],
    environment: { ...POSTGRES.environment, POSTGRES_HOST_AUTH_METHOD: "trust" },
    volumes: [{ volume, path: "/var/lib/postgresql/data" }],
  };
}

/** A task that runs a program of this folder. The default one keeps notes in that database. */
export function notesTask(
  cluster: HostCluster,
  taskName: string,
  version: string,
  port: number,
  program = "application.js",
): MesosTaskProps {
  return {
    cluster,
    taskName,
    image: NODE_IMAGE,
    cpus: 0.1,
    memoryMiB: 128,
    command: ["/usr/bin/node", "--eval", fs.readFileSync(path.join(__dirname, program), "utf8")],
    environment: { VERSION: version, PORT: String(port), DATABASE: `database.${TASK_DOMAIN}` },
  };
}
