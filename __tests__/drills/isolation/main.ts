import "../../../lib/app/plain-packages";
import * as fs from "node:fs";
import * as path from "node:path";
import { App } from "cdktf";
import { ComposeApplication, type MesosCluster, MesosTask, RouteCertificate } from "../../../lib";
import { MesosStack, readContext, StateLocation } from "../../../lib/app";
import { type Declared, PORTS, ROUTE, type Service, servicesOf } from "./declared";

/** It has Node.js. */
const IMAGE = "weaveworksdemos/front-end:0.3.12";

/** The stack `mesos` of the app, with the tasks of `declared.ts`. Each runs `probe.js`. */
function main(): void {
  const app = new App();
  const { settings, artifacts } = readContext(
    process.env,
    app.node.getAllContext() as Record<string, unknown>,
  );
  const declared = app.node.getContext("labIsolation") as Declared;
  const state = StateLocation.from(process.cwd(), undefined, process.env);
  const stack = new MesosStack(app, "mesos", settings, state, artifacts);
  const cluster = stack.node.findChild("Cluster") as MesosCluster;
  const services = servicesOf(declared, settings.agentCount);
  for (const [taskName, service] of Object.entries(services)) {
    if (service.networks !== undefined) continue;
    const { hostPorts, replicas } = service;
    const probe = probeOf(taskName, service);
    new MesosTask(cluster, taskName, {
      ...service,
      ...probe,
      cluster,
      taskName,
      image: IMAGE,
      ports: hostPorts ? undefined : PORTS,
      spread: replicas !== undefined,
      ...(taskName === "web" && {
        routes: [{ host: ROUTE, port: 7001, certificate: RouteCertificate.none() }],
        drainSec: 0,
        startAfterTasks: ["db"],
        environment: { ...probe.environment, VERSION: String(declared.version) },
      }),
      // so it gets higher addresses
      ...(taskName === "open" && { startAfterTasks: ["web"] }),
    });
  }
  for (const application of ["shop", "blog"]) {
    const options = ["front", "api", "store"].map((name) => {
      const { networks, ...service } = services[`${application}-${name}`] ?? {};
      return [
        name,
        networks
          ? { keepImageVolumes: false, ...service, ...probeOf(`${application}-${name}`, service) }
          : { skip: true },
      ];
    });
    new ComposeApplication(stack, application, {
      cluster,
      files: [path.join(__dirname, "compose.yaml")],
      services: Object.fromEntries(options) as Record<string, object>,
    });
  }
  app.synth();
}

/** It runs as root, which may do the most. */
function probeOf(name: string, { hostPorts = PORTS }: Service) {
  return {
    command: ["/usr/bin/node", "--eval", fs.readFileSync(path.join(__dirname, "probe.js"), "utf8")],
    user: "root",
    cpus: 0.1,
    memoryMiB: 128,
    environment: { NAME: name, PORTS: hostPorts.join(" ") },
  };
}

main();
