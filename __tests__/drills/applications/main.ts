import "../../../lib/app/plain-packages";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication } from "../../../lib";
import { addHostCluster } from "../hosts/host-stack";
import { AUTHORITY, AUTHORITY_PORT } from "../routes/declared";
import type { Declared } from "./declared";

/** One stack on hosts of your own, with Compose applications. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labApplications") as Declared;
  const cluster = addHostCluster(app, declared, {
    clusterName: "applications",
    router: { cidrs: ["0.0.0.0/0"], acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir` },
    // the machines of a lab share the processors and the memory of its host
    agentResources: { cpus: 8, memoryMiB: 8192 },
  });
  for (const { name, folder, options } of declared.applications)
    new ComposeApplication(TerraformStack.of(cluster), name, { cluster, files: [folder], services: options });
  app.synth();
}

main();
