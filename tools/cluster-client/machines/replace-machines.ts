import { stackNames } from "../../stacks/stack-files";
import type { DeployedProject } from "../deployed-cluster";
import { StackFolder } from "../stack-folder";
import { carryFolders } from "../volumes/carry-folders";
import { MachineStack } from "./machine-stack";
import { isMaster, type NamedMachine } from "./outdated";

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

function otherStacks({ folder, stack }: DeployedProject): StackFolder[] {
  return stackNames(folder)
    .filter((name) => name !== stack)
    .map((name) => new StackFolder(folder, name));
}
