import "../../../lib/app/plain-packages";
import * as fs from "node:fs";
import * as path from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, Fn, TerraformStack } from "cdktf";
import { DefaultsVersion, HostCluster, MesosJob, MesosTask, TaskSecret } from "../../../lib";
import { readContext } from "../../../lib/app";
import { shellExports } from "../../../lib/app/shell-outputs";
import { addOutput } from "../../../lib/app/stack-outputs";
import { Variables } from "../../../lib/app/variables/variables";
import { type Declared, NIGHTLY, SECRET, UNTIL_ENDED } from "./declared";

/** One stack on hosts of your own: a service with its migration, a nightly job, a job that the events copy, and one that is removed. */
function main(): void {
  const app = new App();
  const declared = app.node.getContext("labJobs") as Declared;
  const { version } = declared;
  const cluster = createCluster(new TerraformStack(app, "mesos"), declared);
  new MesosJob(cluster, "Migrate", {
    ...work(cluster, version, version === "1" ? 1 : UNTIL_ENDED),
    jobName: "migrate",
  });
  new MesosTask(cluster, "App", {
    ...work(cluster, version, UNTIL_ENDED),
    taskName: "app",
    startAfterJobs: ["migrate"],
  });
  const volume = cluster.addVolume("backups", { host: declared.agents.at(-1), deleteOnRemoval: true });
  new MesosJob(cluster, "Backup", {
    ...{ ...work(cluster, "1", 1), ...NIGHTLY, jobName: "backup" },
    volumes: [{ volume, path: "/data" }],
    secrets: { SECRET: TaskSecret.fromTerraform(Fn.lower(SECRET.toUpperCase())) },
  });
  new MesosJob(cluster, "Model", { ...work(cluster, "1", 1), jobName: "model", runOnDeploy: false });
  if (declared.withoutOld !== true)
    new MesosJob(cluster, "Old", { ...work(cluster, "1", UNTIL_ENDED), jobName: "old", runOnDeploy: false });
  app.synth();
}

function createCluster(stack: TerraformStack, declared: Declared): HostCluster {
  const { settings, artifacts } = readContext(
    process.env,
    stack.node.getAllContext() as Record<string, unknown>,
  );
  const variables = new Variables(stack, settings, false);
  new NullProvider(stack, "Null");
  const cluster = new HostCluster(stack, "Cluster", {
    ...artifacts,
    clusterName: "jobs",
    masters: declared.masters.map((host) => ({ host })),
    agents: declared.agents.map((host) => ({ host })),
    ssh: { user: "admin", privateKeyFile: variables.privateKeyFile, port: variables.sshPort },
    defaultsVersion: DefaultsVersion.V3,
  });
  const [masters, agents] = [cluster.masters, cluster.agents].map((hosts) =>
    hosts.map(({ host, instanceId }) => ({ host, instance_id: instanceId })),
  );
  addOutput(stack, "cluster", "For sock-shop", { ssh_user: cluster.sshUser, masters, agents });
  addOutput(stack, "agent_addresses", "For sock-shop", declared.agents);
  addOutput(stack, "exports", "For sock-shop", shellExports(cluster, variables));
  return cluster;
}

/** The image has bash. */
function work(cluster: HostCluster, version: string, seconds: number) {
  return {
    ...{ cluster, image: "weaveworksdemos/edge-router:0.1.1", cpus: 0.01, memoryMiB: 32 },
    command: ["/bin/bash", "-c", fs.readFileSync(path.join(__dirname, "work.sh"), "utf8")],
    environment: { VERSION: version, WORK_SEC: String(seconds), CODE: "0" },
  };
}

main();
