import { resolve } from "node:path";
import { App, TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { environmentAround } from "../../private/environments";
import { terraformLiteral } from "../../private/terraform-literal";
import { TaskRegistry } from "../../deployment/task-registry";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import { HostCluster } from "../hosts/host-cluster";
import { StateCopy } from "../common/state-copy";
import { referenceTo, referToCluster } from "../imported/cluster-reference";
import { DeployedValues } from "../imported/deployed-values";
import { type ClusterReference, ImportedCluster } from "../imported/imported-cluster";
import { borrowedLists, checkDeployed } from "../imported/project-reference";
import { ProjectState, stateReader } from "../imported/project-state";
import type { DeclaredOutput } from "../imported/synthesized-project";
import { resolvedIn, stateSettings } from "./environment-stack";

/** The cluster of another stack, for the tasks of an environment. On hosts of your own, its masters also store this stack's state. */
export function guestCluster(stack: TerraformStack, id: string, cluster: IMesosCluster): ImportedCluster {
  if (environmentAround(stack) === undefined)
    return new ImportedCluster(stack, id, (scope) => referToCluster(scope, cluster, {}));
  const refer = (scope: Construct) => ({
    ...(fromProgram(cluster) ?? fromState(scope, cluster)),
    original: cluster,
  });
  const guest = new ImportedCluster(stack, id, refer);
  if (cluster instanceof HostCluster)
    new StateCopy(guest, "StateCopy", guest._registry, guest._registry.hosts, { hasOwnSecret: false });
  return guest;
}

/** If the program names all machines, a fresh clone needs nothing of production. */
function fromProgram(cluster: IMesosCluster): ClusterReference | undefined {
  const { shared, output } = TaskRegistry.of(cluster);
  const value: Readonly<Record<string, unknown>> = { ...output.value(), format: undefined };
  if (value.shared !== undefined && Token.isUnresolved(JSON.stringify(value))) return undefined;
  const { attributes, launcher } = referenceTo(shared, {});
  const borrowed = value.shared === undefined ? undefined : borrowedLists(value, (name) => value[name]);
  return { attributes, launcher: launcher && { ...launcher, borrowed } };
}

/** It reads the output that every cluster has, so the cluster's stack needs no deploy when an environment is added. */
function fromState(scope: Construct, cluster: IMesosCluster): ClusterReference {
  const [home, { output }] = [TerraformStack.of(cluster), TaskRegistry.of(cluster)];
  const declared = resolvedIn<DeclaredOutput>(home, output.value());
  const folder = resolve(App.of(home).outdir, "stacks", home.node.id);
  const reader = () =>
    stateReader(scope, { folder, template: { terraform: stateSettings(home) } }, "default");
  const state = new ProjectState(scope, "State", reader, output.name);
  const title = terraformLiteral(`The cluster ${cluster.clusterName} of the stack ${home.node.id}`);
  const values = new DeployedValues(declared, state, title);
  const { attributes, launcher } = referenceTo(values.cluster, {});
  return {
    attributes,
    launcher: launcher && { ...launcher, borrowed: borrowedLists(declared, (name) => values.list(name)) },
    check: checkDeployed(scope, title, state, values, {
      missing:
        "Deploy that stack first. If it is deployed, this folder lacks its state: run npx cdktf-mesos status.",
      differs: (differences) =>
        `differs from your program in ${differences}. Deploy that stack first, or run git pull.`,
    }),
  };
}
