import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster, MesosTask, RouteCertificate } from "cdktf-mesos";
import type { Declared } from "../declared";

const app = new App();
const declared = app.node.getContext("everyday") as Declared;
const stack = new TerraformStack(app, "sites");
new NullProvider(stack, "Null");

const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "sites",
  // The machines of a lab share the processors and the memory of its host.
  agentResources: { cpus: 8, memoryMiB: 8192 },
  ...declared.cluster,
});
const [first, second] = declared.cluster.agents.map(({ host }) => host);

new ComposeApplication(stack, "blog", { cluster, files: ["blog"], volumeHost: first });
new ComposeApplication(stack, "cms", {
  cluster,
  files: ["cms"],
  volumeHost: second,
  services: { web: { routes: [{ host: "cms.test", port: 8000 }] } },
});
new MesosTask(stack, "Hello", {
  cluster,
  taskName: "hello",
  image: "example/hello:latest",
  cpus: 0.1,
  memoryMiB: 64,
  ports: [8080],
  routes: [{ host: "hello.example.com", certificate: RouteCertificate.none() }],
  ...declared.hello,
});
app.synth();
