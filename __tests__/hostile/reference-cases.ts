import type { TerraformStack } from "cdktf";

import {
  DataCopyPolicy,
  type DataCopyPolicyProps,
  Environment,
  HostCluster,
  MesosCluster,
  MesosTask,
  type ProjectReferenceOptions,
  TaskSecret,
} from "../../lib";
import { otherProject } from "../support/other-project";
import { testCluster } from "../support/stacks";
import type { Case } from "./case";

let folder: string | undefined;

function refer(stack: TerraformStack, options: ProjectReferenceOptions): void {
  folder ??= otherProject((machines) => testCluster(machines, { clusterName: "a-cluster" }));
  MesosCluster.fromProject(stack, "Cluster", folder, options);
}

function policy(stack: TerraformStack, props: Partial<DataCopyPolicyProps>): void {
  const [host, ssh] = [{ host: "192.0.2.11" }, { privateKeyFile: "~/.ssh/home" }];
  const cluster = new HostCluster(stack, "Hosts", {
    clusterName: "home",
    masters: [host],
    agents: [host],
    ssh,
  });
  new Environment(stack, "Environment", { names: ["pr-*"] });
  const volumes = [{ volume: cluster.addVolume("data"), path: "/var/lib/postgresql/data" }];
  new MesosTask(stack, "Database", { cluster, taskName: "db7", image: "postgres:17", volumes });
  new DataCopyPolicy(stack, "Policy", { cluster, ...props });
}

export const REFERENCE_TEXTS: Record<string, Case<string>> = {
  "DataCopyPolicyProps.environments": {
    like: ["pr-7"],
    put: (stack, name) => policy(stack, { environments: [name] }),
  },
  "DataCopyPolicyProps.clusters": {
    like: ["other-7"],
    put: (stack, name) => policy(stack, { clusters: [name] }),
  },
  "DataCopyJob.taskName": {
    like: ["db7"],
    named: "jobs[0].taskName",
    put: (stack, taskName) => policy(stack, { jobs: [{ taskName, sql: "SELECT 1" }] }),
  },
  "DataCopyJob.sql": {
    like: ["SELECT 7"],
    named: "jobs[0].sql",
    put: (stack, sql) => policy(stack, { jobs: [{ taskName: "db7", sql }] }),
  },
  "DataCopyJob.command": {
    like: ["a-word"],
    named: "jobs[0].command",
    put: (stack, word) => policy(stack, { jobs: [{ taskName: "db7", command: ["echo", word] }] }),
  },
  "EnvironmentProps.names": {
    like: ["staging7", "pr7-*"],
    put: (stack, name) => new Environment(stack, "Environment", { names: [name] }),
  },
  "TaskSecret.fromCommand.command": {
    like: ["a-vault"],
    put: (stack, word) => TaskSecret.fromCommand(stack, ["echo", word]),
  },
  "ProjectReferenceOptions.cluster": {
    like: ["a-cluster"],
    put: (stack, cluster) => refer(stack, { cluster }),
  },
  "ProjectReferenceOptions.workspace": {
    like: ["staging-7"],
    put: (stack, workspace) => refer(stack, { workspace }),
  },
};
