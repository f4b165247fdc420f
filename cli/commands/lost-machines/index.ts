import { Command } from "commander";
import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import { type AwsPlace, placeOptions, roleNote } from "../../../client/cluster/aws-cli";
import { stackOf } from "../../../client/cluster/chosen-cluster";
import { synthesizeOnce } from "../../../client/stacks/current-stacks";
import { providerSettings } from "../../../client/terraform/provider-settings";
import { StackRunner } from "../../../client/terraform/stack-runner";
import { printReport } from "../../../client/terminal/print";
import { textTable } from "../../../client/terminal/text-table";
import { type AwsMachine, machinesWithTag } from "./aws-machines";
import { type DeployedClusters, deployedClusters, knownMachines, type State } from "./deployed-clusters";

const HELP = `
An interrupted deploy can leave machines that no later deploy or destroy finds.
This command only lists them, and prints the command that terminates them. It
needs the AWS CLI and the credentials with which you deploy.

The cluster's machines have its security groups. Another cluster with the same
name has others. Machines of auto scaling groups are left out, as AWS manages
them.

Exit codes:
  0  there are none
  1  there are some, or some that may belong to another cluster
  2  the state or AWS could not be read, or a deploy is running`;

export const command: Command = new Command("lost-machines")
  .description("List machines of the cluster that are missing in Terraform's state.")
  .addHelpText("after", HELP)
  .action(async () => {
    const project = process.cwd();
    const stack = stackOf(project);
    // it reads only the state, so an error in the program must not stop it
    synthesizeOnce(project, { skipSynth: true });
    const found = await findLostMachines(StackRunner.open(project, stack));
    const lines = found.flatMap(describeMachines);
    const ok = lines.length === 0;
    printReport({ lines: ok ? ["Terraform knows all machines"] : lines, ok });
  });

/** Machines of one region that a state does not list. */
interface UnknownMachines extends AwsPlace {
  /** Machines of the stack's clusters. */
  readonly lost: readonly AwsMachine[];
  /** Machines of clusters with the same name, which may be other clusters. */
  readonly undecided: readonly AwsMachine[];
}

/**
 * Finds the machines that a stack has created, and that its state does not list.
 *
 * @throws Error if the state or AWS cannot be read, or if a deploy is running, whose machines may not be in the state yet
 */
async function findLostMachines(stack: StackRunner): Promise<UnknownMachines[]> {
  const clusters = deployedClusters(await stack.state<State>()).map((cluster) => ({
    ...cluster,
    provider: providerSettings(stack.template, cluster.address),
  }));
  const [first] = clusters;
  if (first === undefined) {
    throw new Error(
      `the state of the stack ${stack.name} must have a cluster on AWS, got none; run this in the folder from which you ` +
        "deployed it. If the state is lost, for example because the first deploy " +
        `was interrupted, search AWS for the tag ${CLUSTER_TAG}: its value is the cluster's name. Delete what has it, and deploy again`,
    );
  }
  const found = clusters.map((cluster) => ({
    cluster,
    machines: machinesWithTag(CLUSTER_TAG, cluster.names, cluster),
  }));
  // Takes the lock that every deploy holds, and changes nothing. The state is read after that, and lists all machines that were
  // created by a deploy before.
  await stack.read("state", "rm", "-dry-run", first.address);
  const known = knownMachines(await stack.state<State>());
  return found.map(({ cluster, machines }) => unknownMachines(cluster, machines, known));
}

/** Splits the unknown machines with a cluster's name into lost ones, and those that may belong to another cluster. */
function unknownMachines(
  { region, provider, groups }: DeployedClusters & AwsPlace,
  machines: readonly AwsMachine[],
  known: ReadonlySet<string>,
): UnknownMachines {
  const unknown = machines.filter(
    (machine) => !known.has(machine.InstanceId) && tagOf(machine, "aws:autoscaling:groupName") === undefined,
  );
  const isOurs = ({ SecurityGroups = [] }: AwsMachine) =>
    SecurityGroups.some(({ GroupId }) => groups.has(GroupId));
  return {
    region,
    provider,
    lost: unknown.filter(isOurs),
    undecided: unknown.filter((machine) => !isOurs(machine)),
  };
}

function describeMachines({ lost, undecided, ...place }: UnknownMachines): string[] {
  const ids = lost.map(({ InstanceId }) => InstanceId).join(" ");
  return [
    ...(lost.length === 0
      ? []
      : [
          "Terraform has lost these machines of the cluster:",
          "",
          ...table(lost),
          "",
          "Terminate them, then deploy or destroy:",
          `  aws ec2 terminate-instances ${placeOptions(place)} --instance-ids ${ids}`,
          ...roleNote(place),
          "",
        ]),
    ...(undecided.length === 0
      ? []
      : [
          "The state cannot tell whose machines these are. Their cluster has the same name, but other security groups, so it may be",
          "a colleague's. Ask before you terminate any:",
          "",
          ...table(undecided),
          "",
        ]),
  ];
}

function table(machines: readonly AwsMachine[]): string[] {
  const rows = machines.map((machine) => [
    tagOf(machine, "Name") ?? "-",
    machine.InstanceId,
    machine.LaunchTime,
    machine.KeyName ?? "-",
  ]);
  return textTable(["name", "id", "started", "key pair"], rows);
}

function tagOf({ Tags = [] }: AwsMachine, name: string): string | undefined {
  return Tags.find(({ Key }) => Key === name)?.Value;
}
