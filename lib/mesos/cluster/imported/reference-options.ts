import type { SshAccess } from "../../ssh/ssh-access";
import type { LauncherOptions } from "../../workloads/deployment/launcher";

/**
 * Options for `MesosCluster.fromCluster`.
 *
 * `defaultsVersion`, `protection`, `fixedAddresses` and `directory` default to those of the cluster.
 */
export interface ClusterReferenceOptions extends LauncherOptions {
  /**
   * SSH access, if this stack logs in differently, for example with another key. Properties that you leave out are the cluster's.
   *
   * @default - that of the cluster
   */
  readonly ssh?: SshAccess;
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
