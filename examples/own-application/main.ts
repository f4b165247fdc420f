import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformOutput, TerraformStack } from "cdktf";
import { HealthCheck, MesosCluster, MesosTask, Network, NetworkLoadBalancer, TaskSecret } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "own-application");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });

const password = TaskSecret.fromVariable(stack, "database_password");

const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "notes",
  network: new Network(stack, "Network", { networkName: "notes" }),
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
  router: { cidrs: ["0.0.0.0/0"] },
});

const database = new MesosTask(stack, "Database", {
  cluster,
  taskName: "database",
  image: "registry.example.com/notes/postgres:17.2",
  memoryMiB: 512,
  ports: [5432],
  secrets: { POSTGRES_PASSWORD: password },
  healthCheck: HealthCheck.tcp(5432),
  volumes: [{ volume: cluster.addVolume("notes-data", { sizeGiB: 20 }), path: "/var/lib/postgresql/data" }],
});
new MesosTask(stack, "Web", {
  cluster,
  taskName: "web",
  image: "registry.example.com/notes/web:1.0",
  replicas: 2,
  spread: true,
  routes: [{ host: "notes.example.com", port: 3000, healthPath: "/health" }],
  environment: { PORT: "3000", DATABASE_HOST: database.hostName },
  secrets: { DATABASE_PASSWORD: password },
  links: [database.link({ startAfter: true })],
});

const balancer = new NetworkLoadBalancer(stack, "LoadBalancer", { cluster });
new TerraformOutput(stack, "dns_name", { value: balancer.dnsName });
app.synth();
