import "../../../lib/app/plain-packages";
import { App } from "cdktf";
import { MesosTask, TaskFile } from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { type Declared, IMAGE } from "./declared";

/** One host that is master and agent, with small tasks. */
function main(): void {
  const app = new App();
  const { host } = app.node.getContext("labRented") as Declared;
  const cluster = addHostCluster(
    app,
    { masters: [host], agents: [host] },
    { clusterName: "rented", router: { cidrs: ["0.0.0.0/0"] } },
  );
  const small = { cluster, image: IMAGE, user: "0", cpus: 0.05, memoryMiB: 32 };
  new MesosTask(cluster, "Hello", {
    ...small,
    taskName: "hello",
    ports: [8080],
    routes: [{ port: 8080 }],
  });
  // It has every kind of mount.
  new MesosTask(cluster, "Notes", {
    ...small,
    taskName: "notes",
    volumes: [{ volume: cluster.addVolume("data", { host }), path: "/data", subPath: "notes" }],
    files: { "/etc/greeting": TaskFile.fromText("hello\n") },
    tmpfs: [{ path: "/scratch", sizeMiB: 1 }],
    extraHosts: { "printer.example.com": "192.0.2.9" },
  });
  app.synth();
}

main();
