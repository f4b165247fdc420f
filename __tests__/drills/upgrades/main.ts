import "../../../lib/app/plain-packages";
import { App } from "cdktf";
import { HealthCheck, type HostCluster, MesosTask, Protection, TaskFile } from "../../../lib";
import { addHostCluster, type HostAddresses } from "../hosts/host-stack";

/** `context.labUpgrade` in the cdktf.json of the lab's copy of the project. */
export interface UpgradeContext extends HostAddresses {
  /** Whether to add the tasks that an earlier commit cannot declare. */
  readonly hasNewTasks?: boolean;
  readonly isProtected?: boolean;
  readonly fixedAddresses?: boolean;
}

/** Both images have Bash, and the first has Node.js. */
const [PULLED_IMAGE, NEW_IMAGE] = ["weaveworksdemos/front-end:0.3.12", "weaveworksdemos/edge-router:0.1.1"];

const SMALL = { cpus: 0.01, memoryMiB: 96 };

const SERVE = `
console.log("web has started");
require("http").createServer((_, response) => response.end("web answers")).listen(8080, "0.0.0.0");`;

const COUNT = 'echo >>/data/starts; echo "keeper has start $(wc -l </data/starts)"; exec sleep infinity';

const READ = `
until answer=$(curl --fail --silent --max-time 3 "http://$1:8080/"); do sleep 1; done
echo "$(cat /etc/greeting), $answer"
exec sleep infinity`;

/** One stack on hosts of your own. Without `hasNewTasks`, it also works with the library of `BEFORE_LEVELS`. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labUpgrade") as UpgradeContext;
  const cluster = addHostCluster(app, declared, {
    clusterName: "upgrade",
    router: { cidrs: ["0.0.0.0/0"] },
    protection: declared.isProtected ? Protection.ENFORCE : undefined,
    fixedAddresses: declared.fixedAddresses,
  });
  // With a replica on each agent, both have pulled its image.
  new MesosTask(cluster, "Web", {
    ...server(cluster, "web"),
    replicas: 2,
    spread: true,
    routes: [{ port: 8080 }],
  });
  new MesosTask(cluster, "Keeper", {
    cluster,
    ...SMALL,
    taskName: "keeper",
    image: PULLED_IMAGE,
    command: ["/bin/bash", "-c", COUNT],
    volumes: [{ volume: cluster.addVolume("data", { host: declared.agents.at(-1) }), path: "/data" }],
  });
  if (declared.hasNewTasks === true) addNewTasks(cluster);
  app.synth();
}

function addNewTasks(cluster: HostCluster): void {
  // An old agent could run this one, but the refused deploy must not start it.
  new MesosTask(cluster, "Plain", server(cluster, "plain"));
  const files = { "/etc/greeting": TaskFile.fromText("hello") };
  const pulled = new MesosTask(cluster, "Pulled", {
    ...server(cluster, "pulled"),
    files,
    application: "blog",
    aliases: ["api"],
  });
  new MesosTask(cluster, "Reader", {
    cluster,
    ...SMALL,
    taskName: "reader",
    image: NEW_IMAGE,
    files,
    application: "blog",
    replicas: 2,
    spread: true,
    command: ["/bin/bash", "-c", READ, "bash", "api"],
    links: [pulled.link()],
  });
}

function server(cluster: HostCluster, taskName: string) {
  return {
    cluster,
    ...SMALL,
    taskName,
    image: PULLED_IMAGE,
    ports: [8080],
    command: ["/usr/bin/node", "--eval", SERVE],
    healthCheck: HealthCheck.tcp(8080),
  };
}

main();
