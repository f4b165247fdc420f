import type { MesosHost } from "../../ssh/mesos-host";

/** A machine of your own that a `HostCluster` makes a master, an agent, or both. */
export interface ClusterHost extends MesosHost {
  /**
   * Address or host name at which the other hosts of the cluster reach this one, on port 6783. It may differ from `host`, which
   * only Terraform uses.
   *
   * Hosts behind a router need none that works: they connect to the others. But each host must reach a master.
   *
   * @default - `host`
   */
  readonly address?: string;
}

/** A host with its defaults applied, and its place in the cluster. */
export interface PlannedHost extends Required<Pick<ClusterHost, "host" | "name" | "instanceId" | "address">> {
  /** The host as connections know it: with an id that no other host has, because its host keys are recorded by it. */
  readonly machine: MesosHost;
  /** Construct id of its resources. */
  readonly id: string;
  /** Its address on Weave's network, at which the other nodes know it. */
  readonly nodeAddress: string;
}
