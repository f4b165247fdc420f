import * as fs from "node:fs";
import * as path from "node:path";
import type { App } from "cdktf";
import { TaskFile } from "../../../lib";
import { HostCluster } from "../../../lib/cluster/hosts/host-cluster";
import type { MesosCluster } from "../../../lib/cluster/aws/mesos-cluster";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import type { IVolume } from "../../../lib/task/volumes/volume";

/** `context.labWriter` in the cdktf.json of the lab's copy of the project. */
export interface WriterContext {
  /** The agent that holds its volumes. */
  readonly host: string;
  /** Change this to update the task. */
  readonly version: string;
}

/** Adds a task with two volumes to the app: one that is kept, and one that its image fills and that may go. */
export function addWriter(app: App): void {
  const { host, version } = app.node.getContext("labWriter") as WriterContext;
  const cluster = app.node.findAll().find((one) => one instanceof HostCluster) as HostCluster;
  addWriterTask(cluster, version, {
    lines: cluster.addVolume("lines", { host }),
    filled: cluster.addVolume("filled", { host, deleteOnRemoval: true }),
  });
}

/** Adds the task of `write-lines.sh`. It writes to the volume `lines`, and reads a file of its image from `filled`. */
export function addWriterTask(
  cluster: HostCluster | MesosCluster,
  version: string,
  { lines, filled }: Readonly<Record<"lines" | "filled", IVolume>>,
): void {
  new MesosTask(cluster, "Writer", {
    cluster,
    taskName: "writer",
    image: "weaveworksdemos/edge-router:0.1.1",
    command: ["/bin/bash", "-c", fs.readFileSync(path.join(__dirname, "write-lines.sh"), "utf8")],
    environment: { VERSION: version },
    cpus: 0.01,
    memoryMiB: 32,
    killGraceSec: 12,
    volumes: [
      { volume: lines, path: "/var/lib/lines" },
      { volume: filled, path: "/etc/traefik", readOnly: true },
      // Mesos mounts whole volumes. Our scripts mount this and the rest, with the host's `mount`.
      { volume: lines, path: "/var/lib/part", subPath: "part" },
    ],
    files: { "/etc/greeting": TaskFile.fromText("hello") },
    tmpfs: [{ path: "/scratch", sizeMiB: 1 }],
    extraHosts: { "printer.example.com": "192.0.2.9" },
  });
}
