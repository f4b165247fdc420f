import "../../../lib/app/plain-packages";
import * as path from "node:path";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, MesosTask, TaskFile, UpdateStrategy } from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { type Declared, EDGE_PORT, NODE_IMAGE, SIDE_PORT } from "./declared";

const FOLDER = path.join(__dirname, "plain");

/** A Compose project whose programs look names up once, and two tasks on the agents' own networks. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labAddresses") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "addresses",
    router: { cidrs: ["0.0.0.0/0"] },
    // the machines of a lab share the processors and the memory of its host
    agentResources: { cpus: 8, memoryMiB: 8192 },
    fixedAddresses: declared.fixedAddresses,
  });
  const stack = TerraformStack.of(cluster);
  new ComposeApplication(stack, "plain", {
    cluster,
    files: [FOLDER],
    services: {
      proxy: { keepImageVolumes: false, routes: [{ port: 80 }] },
      pool: { keepImageVolumes: false },
      // A replica that stops first may get its old address back, which would prove nothing.
      db: { keepImageVolumes: false, updateStrategy: UpdateStrategy.START_FIRST },
      app: {
        keepImageVolumes: false,
        updateStrategy: UpdateStrategy.START_FIRST,
        environment: { VERSION: String(declared.version) },
      },
    },
  });
  const onHost = (taskName: string, port: number) => ({
    cluster,
    taskName,
    image: NODE_IMAGE,
    command: ["node", "/server.js"],
    hostPorts: [port],
    files: { "/server.js": TaskFile.fromPath(path.join(FOLDER, "server.js")) },
    environment: { PORT: String(port), VERSION: taskName },
  });
  const side = new MesosTask(stack, "Side", onHost("side", SIDE_PORT));
  const links = [side.link(), { taskName: "plain-proxy", port: 80 }];
  new MesosTask(stack, "Edge", { ...onHost("edge", EDGE_PORT), replicas: declared.agents.length, links });
  app.synth();
}

main();
