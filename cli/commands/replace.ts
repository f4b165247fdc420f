import { Command } from "commander";
import { CLUSTER_TAG } from "../../lib/contracts/aws-tags";
import { owningMachines, synthesizedProject } from "../../client/cluster/chosen-cluster";
import type { DeployedProject } from "../../client/cluster/deployed-cluster";
import { nameInTag } from "../../client/cluster/machine-names";
import { skipSynthOption, withEditsOption } from "../command-line/deploy-options";
import { MachineStack } from "../deploy/machines/machine-stack";
import type { EditOptions } from "../deploy/machines/other-edits";
import { isMaster, type NamedMachine } from "../../client/cluster/machines/outdated";
import { refuseOlderCommits } from "../deploy/planned-commits";
import { replaceMachines } from "../deploy/machines/replace-machines";
import type { SynthOptions } from "../../client/stacks/current-stacks";
import { StackRunner } from "../../client/terraform/stack-runner";
import { finishCarrying } from "../../client/cluster/volumes/carry-folders";
import { foldersOnAws } from "../../client/cluster/volumes/deployed-volumes";
import { CLUSTER_HELP } from "../command-line/help";
import { resourcesOf, type Template } from "../../client/stacks/template";
import { COMMAND, print } from "../../client/terminal/print";
import { tagOf } from "../../client/terraform/plan";

const HELP = `
Folder volumes are copied through ~/.cdktf-mesos/volumes/. Services that you
had stopped stay stopped, unless you have to repeat an interrupted run.

A master keeps its address, and its records of jobs and services. While the only
master is replaced, all services are down. If that fails or you interrupt it,
run the command again.

For machines without folder volumes, terraform apply -replace=aws_instance.NAME
works too, but loses the only master's records; deploy all stacks afterwards. To
check such a plan first, use the command plan-guard, which refuses one that
stops too many masters.
${CLUSTER_HELP}`;

export const command: Command = new Command("replace")
  .description("Replace a machine on AWS, also a lost one. Its volumes go to the new machine.")
  .argument("<machine...>", "agent-1, agent-big-1 or master-2; several are replaced at the same time")
  .option("--accept", "also if folder volumes cannot be copied and start empty, or if it is the only master")
  .addOption(withEditsOption())
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action((nodes: string[], options: SynthOptions & EditOptions & { accept?: boolean }) =>
    replace(owningMachines(synthesizedProject(options)), nodes, options),
  );

/**
 * Replaces machines on AWS, also lost ones. It does not wait for healthy services, which may need these machines.
 *
 * @param nodes the ends of their tags `Name`, like `agent-1`
 * @throws Error if Terraform fails, or if a loss is not accepted
 */
async function replace(
  project: DeployedProject,
  nodes: readonly string[],
  { accept = false, withEdits }: EditOptions & { readonly accept?: boolean },
): Promise<void> {
  const runner = StackRunner.open(project.folder, project.stack);
  const cluster = await project.cluster();
  const machines = [...new Set(nodes)].map((node) => machineNamed(runner.template, node, cluster.name));
  await finishCarrying(cluster);
  const stack = await MachineStack.plan(runner, cluster, { withEdits });
  const masters = machines.filter(isMaster);
  if (!accept && (masters.length > 1 || masters.some(({ address }) => stack.onlyMasters.includes(address)))) {
    const hasFolders = foldersOnAws(cluster).some(({ machine }) =>
      machines.some(({ tag }) => tag === machine),
    );
    const folders = hasFolders
      ? "folder volumes are copied, but start empty if their machine does not answer; "
      : "";
    throw new Error(
      `without ${masters.map(({ name }) => name).join(" and ")} all services stop, and databases without volumes lose their data; ` +
        `${folders}to go on, add --accept`,
    );
  }
  await refuseOlderCommits(project.folder, cluster);
  print(`replacing ${machines.map(({ name }) => name).join(" and ")}`);
  await replaceMachines(project, stack, machines, accept);
  print(`done; to see the services start, run: npx ${COMMAND} status`);
}

/**
 * @param only name of the only cluster to look at; by default all
 * @throws Error that lists the machines, unless exactly one has this name, with or without that of its cluster
 */
export function machineNamed(template: Template, node: string, only?: string): NamedMachine {
  const machines = resourcesOf(template, "aws_instance").flatMap(({ address, args }) => {
    const [cluster, tag = ""] = [tagOf(args, CLUSTER_TAG), tagOf(args, "Name")];
    return cluster === undefined || cluster !== (only ?? cluster)
      ? []
      : [{ address, tag, name: nameInTag(cluster, tag) }];
  });
  const [found, ...others] = machines.filter((one) => [one.tag, one.name].includes(node));
  if (found === undefined && machines.length === 0)
    throw new Error("replace needs machines on AWS, and the stack has none");
  if (found !== undefined && others.length === 0) return found;
  const known = machines.map((one) => (found === undefined ? one.name : one.tag));
  throw new Error(`MACHINE must be one of ${known.join(", ")}, got ${JSON.stringify(node)}`);
}
