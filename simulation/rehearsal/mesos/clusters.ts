import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import type { NamespaceMode } from "../../aws/account/namespace";
import { runningAnywhere } from "../../mesos/cluster-state";
import { parseResources, type Resources } from "../../mesos/resources";
import { agentTimeoutSec, REFUSE_SEC, REREGISTER_TIMEOUT_SEC } from "../../mesos/running-cluster";
import type { Machine } from "../machine";
import { Switch } from "../task-network/switch";
import { Cluster, type ClusterOptions } from "./cluster";
import type { NodeSettings } from "./node-settings";

/** A master's session with ZooKeeper lasts 10 s, and agents usually register again in one. */
const FAIL_OVER = { electionSec: 10, reregisterSec: 1, reregisterTimeoutSec: REREGISTER_TIMEOUT_SEC };

/**
 * Resources of an agent that has no user-data: one of an existing cluster, or a machine that is a cluster of its own.
 *
 * The recorder of fixtures runs older releases here too, which ask for levels instead of the format.
 */
export const DEFAULT_RESOURCES = parseResources(
  `cpus:16;mem:65536;disk:100000;ports:[80-80,31000-32000];${FORMAT_RESOURCE}:1;level-1:1;level-2:1;level-3:1;level-4:1;level-5:1;level-6:1`,
);

/** A machine's part in a cluster. */
export interface Membership {
  readonly cluster: Cluster;
  /** Stops the machine's master or agent; everything else on it keeps running. */
  stop(): void;
  /** Starts the master or agent again. @param resources those of an agent from now on */
  start(resources?: Resources): void;
  /** Removes the machine from the cluster. */
  leave(): void;
}

/** Where a task runs. */
export interface Placement {
  /** Task id. Each replica of a service has its own. */
  readonly task: string;
  /** Name of the machine, which is its instance's id. */
  readonly machine: string;
  /** Id of the framework that runs it. */
  readonly framework: string;
  /** Its own address; undefined until its container has started, or if it is on its agent's network. */
  readonly address?: string;
}

/** The clusters of a rehearsal: machines whose user-data names the same cluster and first master form one. */
export class Clusters {
  private readonly clusters = new Map<string, Cluster>();
  /** Names of each cluster's machines. */
  private readonly members = new Map<string, Set<string>>();
  private readonly alone = new Set<Cluster>();
  private startedSwitch?: Promise<Switch>;

  /** @param options for each cluster */
  constructor(private readonly options: ClusterOptions = {}) {}

  /** The switch between all agents, if tasks are connected. Ask for it before you boot a machine. */
  public switch(mode: NamespaceMode): Promise<Switch> | undefined {
    return this.options.connected ? (this.startedSwitch ??= Switch.start(mode)) : undefined;
  }

  /** Lines about what the tasks' networks do not enforce. */
  public get advice(): string[] {
    return [
      ...new Set([...this.clusters.values(), ...this.alone].flatMap(({ network }) => network?.advice ?? [])),
    ];
  }

  /**
   * Makes a machine master of its cluster, agent, or both.
   *
   * @param settings undefined for a machine that is no node: it is a cluster of its own, master and agent at once
   * @param starts whether the Mesos of a node starts now
   */
  public join(machine: Machine, settings: NodeSettings | undefined, starts = true): Membership {
    if (settings === undefined) return this.joinAlone(machine);
    const key = keyOf(settings);
    const cluster = this.clusterOf(key, settings);
    const members = this.members.get(key) ?? new Set();
    this.members.set(key, members.add(machine.name));
    const part = partOf(cluster, machine, settings);
    if (starts) part.start();
    const leave = () => {
      part.leave();
      members.delete(machine.name);
      // a later cluster of this name must not have its tasks
      if (members.size === 0) this.forget(key, cluster);
    };
    return { ...part, cluster, leave };
  }

  /** Lists where each task runs now. */
  public placements(): readonly Placement[] {
    return [...this.clusters.values(), ...this.alone].flatMap(({ state }) =>
      runningAnywhere(state).map(({ info, machine, framework, statuses }): Placement => {
        const container = statuses.at(-1)?.container;
        const own = container?.network === undefined ? {} : { address: container.address };
        return { task: info.task_id.value, machine, framework, ...own };
      }),
    );
  }

  /** Stops all of them. */
  public async close(): Promise<void> {
    for (const cluster of this.clusters.values()) cluster.close();
    await (await this.startedSwitch?.catch(() => undefined))?.close();
  }

  private joinAlone(machine: Machine): Membership {
    const cluster = this.newCluster([machine.address], 1);
    const master = asMaster(cluster, machine);
    const agent = asAgent(cluster, machine, { resources: DEFAULT_RESOURCES });
    this.alone.add(cluster);
    master.start();
    agent.start();
    const leave = () => {
      this.alone.delete(cluster);
      agent.leave();
      cluster.close();
    };
    return { ...master, cluster, leave };
  }

  private forget(key: string, cluster: Cluster): void {
    this.clusters.delete(key);
    this.members.delete(key);
    cluster.close();
  }

  private clusterOf(key: string, { cluster: name, masters, quorum, taskRange }: NodeSettings): Cluster {
    const cluster = this.clusters.get(key) ?? this.newCluster(masters, quorum, name, taskRange);
    this.clusters.set(key, cluster);
    return cluster;
  }

  private newCluster(masters: readonly string[], quorum: number, name?: string, range?: string): Cluster {
    const { options, startedSwitch } = this;
    const times = { agentTimeoutSec: agentTimeoutSec(), refuseSec: REFUSE_SEC, failOver: FAIL_OVER };
    const network = startedSwitch && { switch: startedSwitch, range, filterFolders: options.filterFolders };
    return new Cluster({ name, masters, quorum, ...times, ...options.timeouts }, options, network);
  }
}

function keyOf({ cluster, masters }: NodeSettings): string {
  return [cluster, masters[0]].join(" ");
}

/** A machine's master or agent in its cluster. */
type Part = Omit<Membership, "cluster">;

function partOf(cluster: Cluster, machine: Machine, settings: NodeSettings): Part {
  const [master, agent] = [asMaster(cluster, machine, settings), asAgent(cluster, machine, settings)];
  if (settings.roles.length === 1) return settings.roles.includes("agent") ? agent : master;
  return {
    // Only the agent's unit names resources, and its restart leaves the master alone.
    start(resources) {
      if (resources === undefined) master.start();
      agent.start(resources);
    },
    stop: () => [master, agent].forEach((one) => one.stop()),
    leave: () => [master, agent].forEach((one) => one.leave()),
  };
}

function asAgent(cluster: Cluster, machine: Machine, first: Pick<NodeSettings, "resources">): Part {
  let total = first.resources;
  return {
    start: (resources = total) => cluster.agentUp(machine, (total = resources)),
    stop: () => cluster.agentSilent(machine),
    leave: () => cluster.agentDown(machine),
  };
}

function asMaster(
  cluster: Cluster,
  { address }: Machine,
  { masters, quorum }: Pick<NodeSettings, "masters" | "quorum"> = cluster.rules,
): Part {
  const down = () => cluster.masterDown(address);
  const start = () => {
    cluster.masterUp(address);
    // It comes from `add-masters`.
    if (masters.length > cluster.masters.length) cluster.rules = { ...cluster.rules, masters, quorum };
  };
  return { start, stop: down, leave: down };
}
