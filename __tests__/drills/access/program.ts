import type { App } from "cdktf";
import { HostCluster, MesosTask } from "../../../lib";
import { SHOP_ROUTER } from "../../../lib/app/stack-outputs";
import { AUTHORITY, AUTHORITY_PORT, NAMES } from "../routes/declared";

/** An image with BusyBox alone, which agents pull from the lab's registry. */
export const NOTES_IMAGE = { registry: "artifacts.lab.internal", name: "lab/notes", tag: "1" } as const;

/** Points the app's routers to the lab's certificate authority. Call it before the stacks are made. */
export function useLabAuthority(): void {
  Object.assign(SHOP_ROUTER, { acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir` });
}

/** Adds a task with a route and a volume to the app. At each start, it appends its variables to the page that it serves. */
export function addNotes(app: App): void {
  const cluster = app.node.findAll().find((one) => one instanceof HostCluster) as HostCluster;
  const { registry, name, tag } = NOTES_IMAGE;
  const serve = "/bin/busybox env >>/data/index.html && exec /bin/busybox httpd -f -p 8080 -h /data";
  new MesosTask(cluster, "Notes", {
    cluster,
    taskName: "notes",
    image: `${registry}/${name}:${tag}`,
    cpus: 0.01,
    memoryMiB: 32,
    command: ["/bin/busybox", "sh", "-c", serve],
    volumes: [{ volume: cluster.addVolume("notes", { deleteOnRemoval: true }), path: "/data" }],
    routes: [{ host: NAMES.notes, port: 8080 }],
  });
}
