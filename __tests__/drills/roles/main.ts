import "../../../lib/app/plain-packages";
import * as path from "node:path";
import { IamRole } from "@cdktf/provider-aws/lib/iam-role";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import {
  ComposeApplication,
  type ITaskRole,
  MesosCluster,
  MesosJob,
  MesosTask,
  TaskRole,
  TaskSecret,
  VolumeBackup,
} from "../../../lib";
import { iamArn } from "../../../simulation/aws/provider/aws/naming";
import { REGION } from "../../../simulation/lab/iam";
import { secretArn } from "../../../simulation/lab/secret-values";
import { DATABASE_SECRET, type Declared, VOLUME } from "./declared";

const ACTIONS = ["s3:ListBucket", "s3:GetBucketLocation", "s3:GetObject", "s3:PutObject", "s3:DeleteObject"];

/**
 * A task, a Compose service, a job and a backup, each with a role for its own bucket, and a neighbour without a role. Two more services
 * have a password that AWS rotates.
 */
function main(): void {
  const app = new App();
  const { masters, agents, image, endpoint, backupAt } = app.node.getContext("labRoles") as Declared;
  const stack = new TerraformStack(app, "mesos");
  new AwsProvider(stack, "Aws", { region: REGION });
  const cluster = new MesosCluster(stack, "Cluster", {
    clusterName: "roles",
    masterCount: masters,
    agentCount: agents,
    keyName: "lab",
    ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
    adminCidrs: ["203.0.113.7/32"],
  });
  const environment = { AWS_ENDPOINT_URL: endpoint };
  const common = { cluster, image, environment, cpus: 0.1, memoryMiB: 256 };
  const volume = cluster.addVolume(VOLUME, { deleteOnRemoval: true });
  // With `hostPorts`, these two share their agent's loopback, where the credentials are served.
  new MesosTask(stack, "JavaScript", {
    ...common,
    taskName: "javascript",
    command: ["node", "client.js", "javascript"],
    hostPorts: [31001],
    replicas: agents,
    role: newRole(cluster, "javascript"),
  });
  new MesosTask(stack, "Neighbour", {
    ...common,
    taskName: "neighbour",
    command: ["sleep", "infinity"],
    hostPorts: [31002],
    user: "root",
    volumes: [{ volume, path: "/data" }],
  });
  const readers = [
    ["reader", 2, secretArn(DATABASE_SECRET)],
    ["spare", 1, DATABASE_SECRET],
  ] as const;
  for (const [taskName, replicas, secret] of readers)
    new MesosTask(stack, taskName, {
      ...common,
      taskName,
      replicas,
      memoryMiB: 64,
      command: ["sh", "-c", `echo "${taskName} has $PASSWORD"; exec sleep infinity`],
      secrets: { PASSWORD: TaskSecret.fromSecretsManager(secret, { field: "password" }) },
    });
  new ComposeApplication(stack, "app", {
    cluster,
    files: [path.join(__dirname, "compose.yaml")],
    services: { python: { environment, role: existingRole(stack, "python") } },
  });
  new MesosJob(stack, "Report", {
    ...common,
    jobName: "report",
    command: ["python3", "client.py", "reports", "today"],
    role: newRole(cluster, "reports"),
  });
  new VolumeBackup(stack, "Backup", {
    volume,
    schedule: backupAt,
    timeZone: "UTC",
    keep: 1,
    tries: 1,
    repository: `s3:${endpoint}/backups`,
    password: TaskSecret.fromVariable(stack, "backup_password"),
    role: newRole(cluster, "backups"),
  });
  app.synth();
}

function newRole(cluster: MesosCluster, bucket: string): ITaskRole {
  const statements = [{ actions: ACTIONS, resources: resourcesOf(bucket) }];
  return new TaskRole(TerraformStack.of(cluster), `Role-${bucket}`, {
    cluster,
    roleName: bucket,
    statements,
  });
}

/** It trusts the whole account, so the masters need a permission of their own. */
function existingRole(stack: TerraformStack, bucket: string): ITaskRole {
  const allow = (statement: object): string =>
    JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", ...statement }] });
  const { name, arn } = new IamRole(stack, "OwnRole", {
    name: bucket,
    assumeRolePolicy: allow({ Action: "sts:AssumeRole", Principal: { AWS: iamArn("root") } }),
  });
  const policy = allow({ Action: ACTIONS, Resource: resourcesOf(bucket) });
  new IamRolePolicy(stack, "OwnPolicy", { role: name, policy });
  return TaskRole.fromRoleArn(stack, "Existing", arn);
}

function resourcesOf(bucket: string): string[] {
  return [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`];
}

main();
