import type { MachineSize } from "../../machine/instance-type";
import type { WeaveNetwork } from "../../network/weave-network";
import { type LauncherOptions } from "../../deployment/task-registry-props";
import type { NodeOptions } from "../../machine/setup/machine-options";
import type { SshAccess } from "../../ssh/ssh-access";
import type { ClusterHost } from "./cluster-host";

/** Properties for `HostCluster`. */
export interface HostClusterProps extends LauncherOptions, NodeOptions {
  /** Name of the cluster: at most 32 lower-case letters, digits and hyphens, beginning with a letter. A live cluster keeps it. */
  readonly clusterName: string;
  /** Hosts that become masters: 1, 3 or 5. A live cluster keeps their order, and can only go from 1 to 3, with `cdktf-mesos add-masters`. */
  readonly masters: ClusterHost[];
  /** Hosts that become agents, which run the tasks. They may change at any time. A host that is also in `masters` has both roles, so one host is enough. */
  readonly agents: ClusterHost[];
  /** SSH access from the machine that runs Terraform to the hosts. The user may use sudo without a password. */
  readonly ssh: SshAccess;
  /**
   * CPUs and memory each agent offers to tasks. With them, synth refuses tasks that do not fit.
   *
   * @default - what each host has: all its CPUs, and its memory minus an eighth and 1 GiB; on a master, 256 MiB less, but at least two thirds
   */
  readonly agentResources?: MachineSize;
  /**
   * Hosts that do not come back: the `name` that each had in `masters` or `agents`, or else its `host`.
   *
   * A deploy without such a host succeeds, although nothing can be removed from it.
   *
   * @default - none
   */
  readonly gone?: string[];
  /**
   * The Weave network, which connects the tasks and the nodes. Its range must hold no host.
   *
   * @default - a `WeaveNetwork` for packets of 1500 bytes
   */
  readonly weave?: WeaveNetwork;
  /**
   * Whether the hosts are closed to other networks, except for SSH and the ports that you open. If not, open the ports in
   * `portsToOpen` in your own firewall.
   *
   * In either case, Weave's ports are closed while the cluster has only one host, and UDP 6784 takes only packets that Weave has encrypted.
   *
   * @default true
   */
  readonly firewall?: boolean;
}
