import { type IConstruct } from "constructs";
import type { MesosHost } from "../ssh/mesos-host";
import type { Protection } from "./properties/protection-options";
import type { AgentPool } from "./placement/agent-pool";

/** A Mesos cluster: a new one (`MesosCluster`, `HostCluster`), or the result of `MesosCluster.fromCluster`, `fromProject` or `fromAttributes`. */
export interface IMesosCluster extends IConstruct {
  /** Name of the cluster. */
  readonly clusterName: string;
  /** Address by which `mesos-execute --master` finds the leading master, like `zk://10.0.0.4:2181/mesos`. */
  readonly masterUrl: string;
  /** The masters, which launch tasks. */
  readonly masters: MesosHost[];
  /**
   * Number of agents.
   *
   * @default - unknown, as on existing hosts without `agentCount`: `SockShop` runs one edge router, not one on each agent
   */
  readonly agentCount?: number;
  /**
   * The registry to which `MesosTask` adds its task.
   *
   * @internal
   */
  readonly _registry: ClusterRegistry;
}

/** The part of a `TaskRegistry` that checks and completes the properties of a task. `TaskRegistry.of` returns all of it. */
export interface ClusterRegistry {
  readonly isPlainMesos: boolean;
  readonly protection: Protection;
  readonly fixedAddresses: boolean;
  readonly agents: AgentPool;
  imageName(task: IConstruct, image: string): string;
}
