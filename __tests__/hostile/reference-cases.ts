import type { TerraformStack } from "cdktf";

import { Environment, MesosCluster, type ProjectReferenceOptions, TaskSecret } from "../../lib";
import { otherProject } from "../support/other-project";
import { testCluster } from "../support/stacks";
import type { Case } from "./case";

let folder: string | undefined;

function refer(stack: TerraformStack, options: ProjectReferenceOptions): void {
  folder ??= otherProject((machines) => testCluster(machines, { clusterName: "a-cluster" }));
  MesosCluster.fromProject(stack, "Cluster", folder, options);
}

export const REFERENCE_TEXTS: Record<string, Case<string>> = {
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
