import { resolve } from "node:path";
import { TerraformStack } from "cdktf";
import {
  ComposeApplication,
  HealthCheck,
  type HostCluster,
  MesosJob,
  MesosTask,
  TaskFile,
  type TaskSecret,
} from "../../../lib";
import { VolumeUpload } from "../../../lib/task/volumes/uploads/volume-upload";

/** Name of the image that `boxImage` makes. */
export const BOX = "registry.example/test/box:1";

/** Adds tasks that use all that an ordinary container expects: `box` and `peer` in a real image, and `unknown` in a placeholder. */
export function addContainers(cluster: HostCluster, secret: TaskSecret): void {
  const stack = TerraformStack.of(cluster);
  const volume = cluster.addVolume("shared");
  const often = { intervalSec: 1 };
  const common = {
    cluster,
    application: "blog",
    networks: ["default"],
    ports: [8080],
    tmpfs: [{ path: "/scratch", sizeMiB: 8 }],
  };
  const settings = {
    workingDirectory: "/usr/src/app",
    readOnlyRoot: true,
    ulimits: { nofile: { soft: 123, hard: 456 }, memlock: { soft: -1 } },
    files: {
      "/usr/share/nginx/html/greeting": TaskFile.fromText("hello\n"),
      "/run/secrets/password": TaskFile.fromSecret(secret),
    },
    secrets: { PASSWORD: secret },
    args: ["serve", "of the task"],
    healthCheck: HealthCheck.fromImage(often),
  };
  new MesosTask(stack, "Box", {
    ...common,
    ...settings,
    taskName: "box",
    image: BOX,
    aliases: ["db"],
    volumes: [{ volume, path: "/shared" }],
    publishedPorts: [{ port: 7070, taskPort: 8080, cidrs: ["0.0.0.0/0"] }],
  });
  new MesosTask(stack, "Peer", {
    ...common,
    taskName: "peer",
    image: BOX,
    command: ["serve"],
    stopSignal: "SIGUSR1",
    volumes: [{ volume, path: "/shared" }],
    healthCheck: HealthCheck.exec(["dd", "if=/proc/self/status", "of=/scratch/checked"], often),
  });
  new ComposeApplication(stack, "Kept", { cluster, files: [__dirname] });
  new MesosTask(stack, "Unknown", {
    ...common,
    ...settings,
    taskName: "unknown",
    image: "unknown:1",
    aliases: ["cache"],
    user: "www-data:www-data",
    environment: { PATH: "/opt/bin" },
  });
}

/** Adds the service `site`, and the job `prepare` before it. Both run scripts from the project's folder `site`. */
export function addSite(cluster: HostCluster): void {
  const stack = TerraformStack.of(cluster);
  const place = { volume: cluster.addVolume("site"), subPath: "folders/site" };
  new VolumeUpload(stack, "SiteFiles", {
    ...place,
    source: resolve("site"),
    name: "./site",
    isWritable: true,
  });
  const common = {
    cluster,
    image: BOX,
    user: "root",
    keepImageVolumes: false,
    volumes: [{ ...place, path: "/site" }],
  };
  new MesosJob(stack, "Prepare", { ...common, jobName: "prepare", command: ["sh", "/site/prepare"] });
  new MesosTask(stack, "Site", {
    ...common,
    taskName: "site",
    command: ["sh", "/site/start"],
    startAfterJobs: ["prepare"],
    startTimeoutSec: 30,
  });
}
