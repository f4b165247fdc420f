import "../../../lib/app/plain-packages";
import * as path from "node:path";
import { App, Fn, TerraformStack } from "cdktf";
import {
  ClusterAccess,
  ComposeApplication,
  DefaultsVersion,
  type HostCluster,
  MesosJob,
  MesosTask,
  Protection,
  RouteCertificate,
  TaskImage,
  TaskSecret,
} from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { AUTHORITY, AUTHORITY_PORT } from "../routes/declared";
import { type Declared, HELLO_URL, PASSWORD, PROBES } from "./declared";

/** Prints the master's files and processes that root in a task can see. */
const LOOK = `all=/proc/*; ls -d /etc/cdktf-mesos /run/cdktf-mesos $all/root/etc/cdktf-mesos $all/cwd/../../../../../../../../../../../../etc/cdktf-mesos 2>/dev/null
grep -hE 'mesos-master|java|node' /proc/*/comm
env | grep -E 'SECRET|PASSWORD' | cut -d = -f 1`;

/** One stack on hosts of your own: a blog from a Compose file, and small tasks from a folder. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labOneServer") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "one",
    router: { cidrs: ["0.0.0.0/0"], acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir` },
    defaultsVersion: DefaultsVersion.V11,
    rebootHours: declared.rebootHours,
  });
  new ComposeApplication(TerraformStack.of(cluster), "blog", {
    cluster,
    files: [path.join(declared.folder, "blog")],
    volumeHost: declared.volumeHost,
  });
  addSmallTasks(cluster, TaskImage.fromFolder(path.join(declared.folder, "busybox")), declared);
  app.synth();
}

function addSmallTasks(cluster: HostCluster, image: string, { spread }: Declared): void {
  const running = (script: string) => ({
    ...{ cluster, image, user: "0", cpus: 0.05, memoryMiB: 32 },
    command: ["/bin/busybox", "sh", "-c", script],
  });
  new MesosTask(cluster, "Hello", {
    ...running("test $PASSWORD && exec httpd -f -p 8080 -h /site"),
    ...{ taskName: "hello", replicas: 2, spread, ports: [8080], drainSec: 0 },
    secrets: { PASSWORD: TaskSecret.fromTerraform(Fn.lower(PASSWORD.toUpperCase())) },
    routes: [{ host: new URL(HELLO_URL).host, certificate: RouteCertificate.none() }],
  });
  const access = {
    open: { protection: Protection.OFF },
    trusted: { clusterAccess: [ClusterAccess.MACHINES] },
    "on-host": { protection: Protection.OFF, hostPorts: [31000] },
  };
  for (const taskName of PROBES)
    new MesosTask(cluster, taskName, {
      ...running("exec httpd -f -p 31000 -h /site"),
      taskName,
      ...access[taskName],
    });
  new MesosJob(cluster, "Look", {
    ...running(`test -e /proc/1 && echo "visible: [$(${LOOK})]"`),
    jobName: "look",
  });
  new MesosJob(cluster, "Greedy", {
    // It asks for more than the host has, and less than its own limit.
    ...running("dd if=/dev/zero of=/dev/null bs=2000M count=1"),
    ...{ jobName: "greedy", memoryLimitMiB: 4096, tries: 1, runOnDeploy: false },
  });
}

main();
