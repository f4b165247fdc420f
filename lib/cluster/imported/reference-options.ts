import type { TerraformProvider } from "cdktf";
import type { SshAccess } from "../../ssh/ssh-access";
import type { LauncherOptions } from "../../deployment/task-registry-props";

/**
 * Options for `MesosCluster.fromCluster`.
 *
 * `protection`, `fixedAddresses` and `directory` default to those of the cluster.
 */
export interface ClusterReferenceOptions extends LauncherOptions {
  /**
   * SSH access, if this stack logs in differently, for example with another key. Properties that you leave out are the cluster's.
   *
   * @default - that of the cluster
   */
  readonly ssh?: SshAccess;
  /**
   * The `AwsProvider` for the roles, rights and image repositories of this stack's tasks. It must be for the cluster's region and account.
   *
   * @default - with `fromCluster`, the one with the same alias as the cluster's; or else the stack's default provider
   */
  readonly provider?: TerraformProvider;
}

/** Options for `MesosCluster.fromProject`. */
export interface ProjectReferenceOptions extends ClusterReferenceOptions {
  /**
   * Name of the cluster, or the path of its construct, like `production/Mesos`.
   *
   * @default - the only cluster that the project creates
   */
  readonly cluster?: string;
  /**
   * Terraform workspace with the cluster's state. You must set it if another one than `default` is selected in that project.
   *
   * @default "default"
   */
  readonly workspace?: string;
}
