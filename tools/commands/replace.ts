import { CLUSTER_TAG, tagOf } from "../terraform/plan";
import { readStack, stackFolder, stackNames } from "../stacks/stack-files";
import { resourcesOf, type Template } from "../stacks/template";
import { COMMAND } from "../terminal/command-name";
import type { DeployedProject } from "../sock-shop/deployed-project";
import { StackFolder } from "../cluster-client/stack-folder";
import { carryFolders, finishCarrying } from "../cluster-client/volumes/carry-folders";
import { MachineStack } from "../cluster-client/machines/machine-stack";
import { isMaster, type NamedMachine } from "../cluster-client/machines/outdated";

/**
 * Replaces machines on AWS, also lost ones. It does not wait for healthy services, which may need these machines.
 *
 * @param nodes the ends of their tags `Name`, like `agent-1`
 * @throws Error if Terraform fails, or if a loss is not accepted
 */
export async function replace(
  project: DeployedProject,
  nodes: readonly string[],
  { accept = false }: { readonly accept?: boolean },
): Promise<void> {
  const folder = new StackFolder(project.folder, project.stack);
  const template = readStack(stackFolder(project.folder, project.stack));
  const cluster = await project.cluster();
  const machines = [...new Set(nodes)].map((node) => machineNamed(template, node, cluster.name));
  await finishCarrying(cluster);
  const stack = await MachineStack.plan(folder, cluster);
  const masters = machines.filter(isMaster);
  if (!accept && (masters.length > 1 || masters.some(({ address }) => stack.onlyMasters.includes(address)))) {
    throw new Error(
      `without ${masters.map(({ name }) => name).join(" and ")} all services stop, and databases without volumes lose their data; ` +
        "to go on, add --accept",
    );
  }
  process.stdout.write(`replacing ${machines.map(({ name }) => name).join(" and ")}\n`);
  await replaceMachines(project, stack, machines, accept);
  process.stdout.write(`done; to see the services start, run: npx ${COMMAND} status\n`);
}

/**
 * Replaces machines with the data of their folder volumes, and gives new masters the services.
 *
 * @param acceptLoss whether a folder that cannot be copied may start empty
 */
export async function replaceMachines(
  project: DeployedProject,
  stack: MachineStack,
  machines: readonly NamedMachine[],
  acceptLoss = false,
): Promise<void> {
  const services = otherStacks(project).filter((other) => other.hasServices);
  await carryFolders({
    cluster: project.cluster,
    machines: machines.map(({ name }) => name),
    acceptLoss,
    replace: (folders, before) => stack.replace(machines, folders, before),
  });
  if (!machines.some(isMaster)) return;
  for (const other of services) {
    await other.read("init", "-input=false");
    await other.run("apply", "-input=false", "-auto-approve");
  }
}

/**
 * @param only name of the only cluster to look at; by default all
 * @throws Error that lists the machines, unless exactly one has this name, with or without that of its cluster
 */
export function machineNamed(template: Template, node: string, only?: string): NamedMachine {
  const machines = resourcesOf(template, "aws_instance").flatMap(({ address, args }) => {
    const [cluster, name = ""] = [tagOf(args, CLUSTER_TAG), tagOf(args, "Name")];
    return cluster === undefined || cluster !== (only ?? cluster)
      ? []
      : [{ address, name, node: name.slice(cluster.length + 1) }];
  });
  const [found, ...others] = machines.filter((one) => [one.name, one.node].includes(node));
  if (found === undefined && machines.length === 0)
    throw new Error("replace needs machines on AWS, and the stack has none");
  if (found !== undefined && others.length === 0) return { address: found.address, name: found.name };
  const known = machines.map((one) => (found === undefined ? one.node : one.name));
  throw new Error(`NODE must be one of ${known.join(", ")}, got ${JSON.stringify(node)}`);
}

function otherStacks({ folder, stack }: DeployedProject): StackFolder[] {
  return stackNames(folder)
    .filter((name) => name !== stack)
    .map((name) => new StackFolder(folder, name));
}
