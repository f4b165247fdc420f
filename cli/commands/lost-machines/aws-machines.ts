import { aws, refuseInRehearsal, type AwsPlace } from "../../../client/cluster/aws-cli";

/** A machine as `aws ec2 describe-instances` prints it; the parts that we read. */
export interface AwsMachine {
  readonly InstanceId: string;
  readonly LaunchTime: string;
  /** Absent if nobody can log in to it with a key. */
  readonly KeyName?: string;
  readonly SecurityGroups?: readonly { readonly GroupId: string }[];
  readonly Tags?: readonly { readonly Key: string; readonly Value: string }[];
}

/** States of machines that exist: all but `shutting-down` and `terminated`. */
const EXISTING = ["pending", "running", "stopping", "stopped"];

/**
 * Asks AWS for all machines with one of the values in a tag.
 *
 * @throws Error if the AWS CLI is missing or fails, or has credentials for another account, and in a rehearsal
 */
export function machinesWithTag(tag: string, values: readonly string[], place: AwsPlace): AwsMachine[] {
  refuseInRehearsal("lost-machines");
  const filters = [
    { Name: `tag:${tag}`, Values: values },
    { Name: "instance-state-name", Values: EXISTING },
  ];
  const answer = aws(place, "ec2", "describe-instances", "--filters", JSON.stringify(filters));
  const { Reservations } = answer as { readonly Reservations: readonly { Instances: AwsMachine[] }[] };
  return Reservations.flatMap(({ Instances }) => Instances);
}
