import type { TerraformResource } from "cdktf";
import type { Construct, IConstruct } from "constructs";
import type { IMesosCluster } from "../i-mesos-cluster";

/** An IAM role for tasks and jobs: a `TaskRole`, or the result of `TaskRole.fromRoleArn`. */
export interface ITaskRole extends IConstruct {
  /** ARN of the role, for example for the policy of a bucket. */
  readonly roleArn: string;
  /** Name of the role, without its path. */
  readonly roleName: string;
  /**
   * Lets the masters assume the role for a task.
   *
   * @param users the resources that start and stop the task. They are created after the role's rights, and destroyed before them
   * @internal
   */
  _bind(task: Construct, cluster: IMesosCluster, users: readonly TerraformResource[]): void;
}
