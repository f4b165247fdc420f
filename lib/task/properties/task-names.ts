/** Lets a task or a job stand for its name. */
import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { invalid } from "../../private/value-checks";
import type { IMesosCluster } from "../i-mesos-cluster";
import type { IMesosJob, IMesosTask } from "../i-mesos-task";

/** The lists of tasks and jobs by which a deploy orders a task. */
export const ORDER_LISTS = ["startAfterJobs", "startAfterTasks", "restartWith"] as const;

type OrderList = (typeof ORDER_LISTS)[number];

/** Props with only names in those lists. */
export type WithNames<Props> = Omit<Props, OrderList> & { readonly [Name in OrderList]?: string[] };

/**
 * The name of a task or a job. Anything else is returned as it is, for the check of its property.
 *
 * @throws ValidationError if it runs on another cluster, or if one in `ORDER_LISTS` is in another stack. Its name could be that of another
 * task here
 */
export function taskNameOf(
  scope: Construct,
  cluster: IMesosCluster,
  property: string,
  task: unknown,
): string {
  if (!Construct.isConstruct(task) || !("_cluster" in task)) return task as string;
  const { taskName, jobName, _cluster: other, node } = task as IMesosTask & IMesosJob;
  const isOrdered = ORDER_LISTS.some((list) => list === property);
  const fix = isOrdered ? "to wait for it, list it in 'dependsOn'" : undefined;
  if (other.clusterName !== cluster.clusterName)
    throw invalid(scope, property, `name tasks of the cluster ${cluster.clusterName}`, node.path, fix);
  if (isOrdered && TerraformStack.of(task) !== TerraformStack.of(scope))
    throw invalid(scope, property, "name tasks of the same stack", node.path, fix);
  return taskName ?? jobName;
}
