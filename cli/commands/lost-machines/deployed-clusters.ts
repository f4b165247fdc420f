import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import {
  existingResources,
  type StateModule,
  type StateResource,
  tagOf,
} from "../../../client/terraform/plan";

/** The clusters of a stack in one region of one account, as its state describes them. */
export interface DeployedClusters {
  readonly region: string;
  /** Number of the AWS account. */
  readonly account: string;
  readonly names: readonly string[];
  /** Ids of their security groups. No other cluster has these, even if it has the same name. */
  readonly groups: ReadonlySet<string>;
  /** Address in Terraform of one of these groups. */
  readonly address: string;
}

/** The output of `terraform show -json`; the parts that we read. */
export interface State {
  readonly values?: { readonly root_module?: StateModule };
}

/** Finds the clusters in a state, by their security groups. */
export function deployedClusters(state: State): DeployedClusters[] {
  const groups = resources(state, "aws_security_group").filter((group) => clusterOf(group) !== undefined);
  const keyOf = (group: StateResource) => JSON.stringify(placeOf(group));
  return [...new Set(groups.map(keyOf))].map((key) => {
    const here = groups.filter((group) => keyOf(group) === key);
    const [first] = here as [StateResource];
    return {
      ...placeOf(first),
      names: [...new Set(here.map((group) => clusterOf(group) as string))],
      groups: new Set(here.map(({ values }) => String(values.id))),
      address: first.address,
    };
  });
}

/** Ids of all machines that a state lists, also of those that an interrupted replacement has left. */
export function knownMachines(state: State): ReadonlySet<string> {
  return new Set(resources(state, "aws_instance").map(({ values }) => String(values.id)));
}

function resources(state: State, type: string): StateResource[] {
  return existingResources({ prior_state: state }).filter((resource) => resource.type === type);
}

function clusterOf({ values }: StateResource): string | undefined {
  return tagOf(values, CLUSTER_TAG);
}

/** Region and account are in the ARN: `arn:aws:ec2:REGION:ACCOUNT:security-group/ID`. */
function placeOf({ values }: StateResource): { readonly region: string; readonly account: string } {
  const [, , , region = "", account = ""] = String(values.arn).split(":");
  return { region, account };
}
