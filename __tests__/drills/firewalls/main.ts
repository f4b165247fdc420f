import "../../../lib/app/plain-packages";
import { App } from "cdktf";
import { ClusterAccess, HealthCheck, MesosTask } from "../../../lib";
import { addHostCluster, type HostAddresses } from "../hosts/host-stack";
import { PUBLISHED_PORT, TASK } from "./declared";

/** One stack on hosts of your own, with a published port and a small web server on each agent. */
function main(): void {
  const app = new App();
  const hosts = app.node.getContext("labFirewalls") as HostAddresses;
  const cidrs = app.node.tryGetContext("labRouterCidrs") as string[] | undefined;
  const cluster = addHostCluster(app, hosts, { clusterName: "walls", router: cidrs && { cidrs } });
  cluster.allowToAgents("Web", PUBLISHED_PORT, ["192.168.0.0/16"], "the web site");
  new MesosTask(cluster, "Web", {
    cluster,
    taskName: TASK.name,
    image: "weaveworksdemos/front-end:0.3.12",
    cpus: 0.1,
    memoryMiB: 128,
    command: [
      "/usr/bin/node",
      "--eval",
      `http.createServer((_, answer) => answer.end()).listen(${TASK.port})`,
    ],
    ports: [TASK.port],
    replicas: hosts.agents.length,
    spread: true,
    // The drills connect from each replica to the address of every other one, and to the master's SSH port.
    fixedAddress: false,
    links: [{ taskName: TASK.name, port: TASK.port }],
    clusterAccess: [ClusterAccess.MACHINES],
    healthCheck: HealthCheck.tcp(TASK.port, { graceSec: 300 }),
  });
  app.synth();
}

main();
