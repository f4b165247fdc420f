import "../../../lib/app/plain-packages";
import * as path from "node:path";
import { App, Fn, TerraformStack } from "cdktf";
import {
  ClusterAccess,
  ComposeApplication,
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
import { type Declared, HELLO_URL, LEDGER_URL, PASSWORD, PROBES } from "./declared";

/** Prints the master's files and processes that root in a task can see. */
const LOOK = `all=/proc/*; ls -d /etc/cdktf-mesos /run/cdktf-mesos $all/root/etc/cdktf-mesos $all/cwd/../../../../../../../../../../../../etc/cdktf-mesos 2>/dev/null
grep -hE 'mesos-master|java|node' /proc/*/comm
env | grep -E 'SECRET|PASSWORD' | cut -d = -f 1`;

/** Notes each of its starts and the body of each request in its volume, and answers with the number of starts. */
const LEDGER = String.raw`set -e; cd /data; echo $VERSION >>starts; mkdir -p cgi-bin
cat >cgi-bin/add <<'END'
#!/bin/busybox sh
read -r entry; echo $entry >>/data/entries
printf 'Content-Type: text/plain\r\n\r\n'; wc -l </data/starts
END
chmod +x cgi-bin/add; exec httpd -f -p 8080 -h /data`;

/** One stack on hosts of your own: a blog from a Compose file, and small tasks from a folder. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labOneServer") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "one",
    router: { cidrs: ["0.0.0.0/0"], acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir` },
    rebootHours: declared.rebootHours,
  });
  new ComposeApplication(TerraformStack.of(cluster), "blog", {
    cluster,
    files: [path.join(declared.folder, "blog")],
    volumeHost: declared.volumeHost,
  });
  const image = TaskImage.fromFolder(path.join(declared.folder, "busybox"));
  addSmallTasks(cluster, image, declared);
  if (declared.ledger !== undefined) addLedger(cluster, image, declared.ledger);
  app.synth();
}

function addLedger(cluster: HostCluster, image: string, version: string): void {
  new MesosTask(cluster, "Ledger", {
    cluster,
    image,
    taskName: "ledger",
    user: "0",
    cpus: 0.05,
    memoryMiB: 64,
    ports: [8080],
    command: ["/bin/busybox", "sh", "-c", LEDGER],
    environment: { VERSION: version },
    volumes: [{ volume: cluster.addVolume("ledger", { deleteOnRemoval: true }), path: "/data" }],
    routes: [{ host: new URL(LEDGER_URL).host, certificate: RouteCertificate.none() }],
  });
}

function addSmallTasks(cluster: HostCluster, image: string, { spread }: Declared): void {
  const running = (script: string) => ({
    cluster,
    image,
    user: "0",
    cpus: 0.05,
    memoryMiB: 32,
    command: ["/bin/busybox", "sh", "-c", script],
  });
  new MesosTask(cluster, "Hello", {
    ...running("test $PASSWORD && exec httpd -f -p 8080 -h /site"),
    taskName: "hello",
    replicas: 2,
    spread,
    ports: [8080],
    drainSec: 0,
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
    jobName: "greedy",
    memoryLimitMiB: 4096,
    tries: 1,
    runOnDeploy: false,
  });
}

main();
