import "../../../lib/app/plain-packages";
import * as path from "node:path";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication } from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { APPLICATIONS, type Declared } from "./declared";

/** One stack on hosts of your own, with Compose applications that get nothing but a route. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labCompose") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "compose",
    router: { cidrs: ["0.0.0.0/0"] },
    // the machines of a lab share the processors and the memory of its host
    agentResources: { cpus: 8, memoryMiB: 8192 },
  });
  for (const { name, front, port } of APPLICATIONS) {
    new ComposeApplication(TerraformStack.of(cluster), name, {
      cluster,
      files: [path.join(declared.folder, name)],
      services: { [front]: { routes: [{ path: `/${name}`, port }] } },
      // `compose-renamed` needs this, because a lab cannot look up whether an image has a VOLUME.
      ...(name === "blog" && { dataFolders: { "services/postgres": "services/db" } }),
      ...(name === "wiki" && { abandonedData: declared.abandonedData }),
    });
  }
  app.synth();
}

main();
