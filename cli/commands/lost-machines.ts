import { Command } from "commander";
import { CLUSTER_TAG } from "../../lib/contracts/aws-tags";
import { aws, type AwsPlace, placeOptions, refuseInRehearsal, roleNote } from "../../client/cluster/aws-cli";
import { stackOf } from "../../client/cluster/chosen-cluster";
import { synthesizeOnce } from "../../client/stacks/current-stacks";
import { providerSettings } from "../../client/terraform/provider-settings";
import { StackRunner } from "../../client/terraform/stack-runner";
import { printReport } from "../../client/terminal/print";
import { textTable } from "../../client/terminal/text";
import { tagOf as tagInState } from "../../client/terraform/plan";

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

/** A machine as `aws ec2 describe-instances` prints it; the parts that we read. */
interface AwsMachine {
  readonly InstanceId: string;
  readonly LaunchTime: string;
  /** Absent if nobody can log in to it with a key. */
  readonly KeyName?: string;
  readonly SecurityGroups?: readonly { readonly GroupId: string }[];
  readonly Tags?: readonly { readonly Key: string; readonly Value: string }[];
}

export const command: Command = new Command("lost-machines")
  .description("List machines of the cluster that are missing in Terraform's state.")
  .addHelpText("after", HELP)
  .action(async () => {
    const project = process.cwd();
    const stack = stackOf(project);
    // it reads only the state, so an error in the program must not stop it
    synthesizeOnce(project, { skipSynth: true });
    const lines = await lostMachines(StackRunner.open(project, stack));
    const ok = lines.length === 0;
    printReport({ lines: ok ? ["Terraform knows all machines"] : lines, ok });
  });

/**
 * Describes the machines that a stack has created, and that its state does not list.
 *
 * @throws Error if the state or AWS cannot be read, or if a deploy is running, whose machines may not be in the state yet
 */
async function lostMachines(stack: StackRunner): Promise<string[]> {
  const inState = async (wanted: string) => (await stack.state()).filter(({ type }) => type === wanted);
  // No other cluster has these security groups, even if it has the same name.
  const groups = (await inState("aws_security_group")).flatMap(({ address, values }) => {
    const [, , , region = "", account = ""] = String(values.arn).split(":");
    const name = tagInState(values, CLUSTER_TAG);
    return name === undefined ? [] : { address, id: values.id, name, region, account };
  });
  if (groups[0] === undefined) {
    throw new Error(
      `the state of the stack ${stack.name} must have a cluster on AWS, got none; run this in the folder from which you ` +
        "deployed it. If the state is lost, for example because the first deploy " +
        `was interrupted, search AWS for the tag ${CLUSTER_TAG}: its value is the cluster's name. Delete what has it, and deploy again`,
    );
  }
  const found = groups.flatMap(({ address, region, account }) => {
    const here = groups.filter((one) => one.region === region && one.account === account);
    if (here[0]?.address !== address) return [];
    const place = { region, account, provider: providerSettings(stack.template, address) };
    return { place, machines: machinesOf([...new Set(here.map(({ name }) => name))], place) };
  });
  // Takes the lock that every deploy holds, and changes nothing. The state is read after that, and lists all machines that were
  // created by a deploy before, also those that an interrupted replacement has left.
  await stack.read("state", "rm", "-dry-run", groups[0].address);
  const known = (await inState("aws_instance")).map(({ values }) => values.id);
  const isOurs = ({ SecurityGroups = [] }: AwsMachine) =>
    SecurityGroups.some(({ GroupId }) => groups.some(({ id }) => id === GroupId));
  return found.flatMap(({ place, machines }) => {
    const unknown = machines.filter(
      (one) => !known.includes(one.InstanceId) && tagOf(one, "aws:autoscaling:groupName") === undefined,
    );
    return [
      ...lostLines(unknown.filter(isOurs), place),
      ...undecidedLines(unknown.filter((one) => !isOurs(one))),
    ];
  });
}

/** @throws Error if the AWS CLI is missing or fails, or has credentials for another account, and in a rehearsal */
function machinesOf(clusters: readonly string[], place: AwsPlace): AwsMachine[] {
  refuseInRehearsal("lost-machines");
  const filters = [
    { Name: `tag:${CLUSTER_TAG}`, Values: clusters },
    // all but shutting-down and terminated
    { Name: "instance-state-name", Values: ["pending", "running", "stopping", "stopped"] },
  ];
  const response = aws(place, "ec2", "describe-instances", "--filters", JSON.stringify(filters));
  const { Reservations } = response as { readonly Reservations: readonly { Instances: AwsMachine[] }[] };
  return Reservations.flatMap(({ Instances }) => Instances);
}

function lostLines(machines: readonly AwsMachine[], place: AwsPlace): string[] {
  if (machines.length === 0) return [];
  const ids = machines.map(({ InstanceId }) => InstanceId).join(" ");
  return [
    "Terraform has lost these machines of the cluster:",
    ...table(machines),
    "Terminate them, then deploy or destroy:",
    `  aws ec2 terminate-instances ${placeOptions(place)} --instance-ids ${ids}`,
    ...roleNote(place),
    "",
  ];
}

function undecidedLines(machines: readonly AwsMachine[]): string[] {
  if (machines.length === 0) return [];
  return [
    "The state cannot tell whose machines these are. Their cluster has the same name, but other security groups, so it may be",
    "a colleague's. Ask before you terminate any:",
    ...table(machines),
  ];
}

function table(machines: readonly AwsMachine[]): string[] {
  const rows = machines.map((machine) => [
    tagOf(machine, "Name") ?? "-",
    machine.InstanceId,
    machine.LaunchTime,
    machine.KeyName ?? "-",
  ]);
  return ["", ...textTable(["name", "id", "started", "key pair"], rows), ""];
}

function tagOf({ Tags = [] }: AwsMachine, name: string): string | undefined {
  return Tags.find(({ Key }) => Key === name)?.Value;
}
