import type { TerraformProvider } from "cdktf";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import type { TaskRoleStatement } from "./policy-statement";

/** Properties for `TaskRole`. */
export interface TaskRoleProps {
  /** The cluster on AWS whose masters may assume the role. */
  readonly cluster: IMesosCluster;
  /**
   * The rights of the role. A change restarts no task.
   *
   * @default - none
   */
  readonly statements?: TaskRoleStatement[];
  /**
   * ARNs of managed policies to attach, by names that you choose and keep, like `{ reports: policy.arn }`.
   *
   * @default - none
   */
  readonly managedPolicyArns?: Record<string, string>;
  /**
   * ARN of a managed policy that limits the rights of the role.
   *
   * @default - none
   */
  readonly permissionsBoundary?: string;
  /**
   * Name of the role. A change replaces the role, and restarts its tasks.
   *
   * @default - the cluster's name, `-task-` and a unique ending
   */
  readonly roleName?: string;
  /**
   * Path of the role, like `/applications/`. A change replaces the role, and restarts its tasks.
   *
   * @default "/"
   */
  readonly path?: string;
  /**
   * Description of the role, in at most 1000 printable ASCII characters.
   *
   * @default - none
   */
  readonly description?: string;
  /**
   * The AWS provider that creates the role. It may be that of another account.
   *
   * @default - that of the cluster
   */
  readonly provider?: TerraformProvider;
}
