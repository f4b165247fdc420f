import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformOutput, TerraformStack, TerraformVariable } from "cdktf";
import {
  DefaultsVersion,
  HealthCheck,
  LoadBalancer,
  MesosCluster,
  MesosTask,
  Network,
  TaskSecret,
} from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "own-application");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new NullProvider(stack, "Null");

const variable = new TerraformVariable(stack, "database_password", { type: "string", sensitive: true });
variable.addOverride("ephemeral", true);
const password = TaskSecret.fromTerraform(variable.stringValue);

const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "notes",
  defaultsVersion: DefaultsVersion.V3,
  network: new Network(stack, "Network", { networkName: "notes" }),
  keyName: "my-key-pair",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
});

const database = new MesosTask(stack, "Database", {
  cluster,
  taskName: "database",
  image: "registry.example.com/notes/postgres:17.2",
  memoryMiB: 512,
  ports: [5432],
  secrets: { POSTGRES_PASSWORD: password },
  secretsVersion: "1",
  healthCheck: HealthCheck.tcp(5432),
  volumes: [{ volume: cluster.addVolume("notes-data", { sizeGiB: 20 }), path: "/var/lib/postgresql/data" }],
});
new MesosTask(stack, "Web", {
  cluster,
  taskName: "web",
  image: "registry.example.com/notes/web:1.0",
  replicas: 2,
  hostPorts: [31080],
  environment: { PORT: "31080", DATABASE_HOST: "database.mesos-executeinstance.weave.local" },
  secrets: { DATABASE_PASSWORD: password },
  secretsVersion: "1",
  links: [{ taskName: database.taskName, port: 5432, startAfter: true }],
  healthCheck: HealthCheck.http(31080, "/health"),
});

const balancer = new LoadBalancer(stack, "LoadBalancer", {
  cluster,
  port: 31080,
  healthCheckPath: "/health",
  cidrs: ["0.0.0.0/0"],
});
new TerraformOutput(stack, "url", { value: balancer.url });
app.synth();
