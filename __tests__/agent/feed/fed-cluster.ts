import { ReconcileLoop } from "../../../machines/launcher/daemon/reconcile-loop";
import { Feed } from "../../../machines/launcher/feed/feed";
import type { MasterState } from "../../../machines/runtime/model/mesos-json";
import type { Policy } from "../../../machines/launcher/protection/policies";
import { ALL_POLICIES, ProtectionPublisher } from "../../../machines/launcher/protection/publisher";
import type { Clock, Connection, Host, Network } from "../../../machines/runtime/system/ports";
import { MemoryNetwork } from "../../launcher/support/memory-network";
import { agentJson, frameworkJson, masterState, taskJson } from "../../launcher/support/mesos-state";
import { SimulatedClock } from "../../launcher/support/simulated-clock";
import { TestHost } from "../../launcher/support/test-host";
import { MASTERS, ProtectedAgent, SECRET_FILE } from "../protection/protected-agent";

export interface Container {
  readonly id: string;
  readonly service: string;
  readonly address: string;
  readonly agent: ProtectedAgent;
  readonly since: number;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Three masters with the launcher's real feed, and three agents with the real program, in simulated time. */
export class FedCluster {
  public readonly clock = new SimulatedClock();
  public readonly network = new MemoryNetwork(this.clock);
  public readonly agents = [1, 2, 3].map((number) => new ProtectedAgent(`10.0.1.${number}`, this));
  public readonly masters = new Map(MASTERS.map((address) => [address, new TestHost()]));
  public readonly containers = new Set<Container>();
  public leader = MASTERS[0];
  /** An agent that has not registered with the leader yet. */
  public awaited?: ProtectedAgent;
  /** For each master that has missed the latest news, the state that it still sees. */
  public readonly stale = new Map<string, MasterState | undefined>();
  private readonly launchers = new Map<string, ReconcileLoop>();
  /** The function that kills the process on each machine. */
  private readonly killers = new Map<string, () => void>();
  private count = 0;

  /** Starts the launcher or the agent's program on a machine, in place of the one that runs. */
  public restart(address: string): void {
    this.kill(address);
    const runtime = this.runtimeOf(address);
    const master = this.masters.get(address);
    if (master === undefined) return this.agents.find((one) => one.address === address)?.start(runtime);
    master.files.put(SECRET_FILE, "secret");
    master.mesos.state = async () => (this.stale.has(address) ? this.stale.get(address) : this.state());
    const launcher = new ReconcileLoop({ ...(master as Host), ...runtime, address });
    const feed = new Feed(launcher);
    launcher.start([new ProtectionPublisher(launcher, feed.topics.network), feed]);
    this.launchers.set(address, launcher);
  }

  public kill(address: string): void {
    this.killers.get(address)?.();
    this.killers.delete(address);
  }

  /** Starts those that do not run. */
  public startAll(): void {
    for (const address of [...MASTERS, ...this.agents.map((one) => one.address)])
      if (!this.killers.has(address)) this.restart(address);
  }

  /** A deploy reaches all masters. */
  public declare(service: string, policy: Policy): void {
    for (const [address, { files, paths }] of this.masters) {
      files.put(`${paths.tasks}/${service}.amendment`, JSON.stringify({ policy }));
      this.launchers.get(address)?.reload(ALL_POLICIES);
    }
  }

  /** It gets the lowest free address, so that addresses are used again at once. */
  public add(service: string, agent: ProtectedAgent, labels?: Container["labels"]): Container {
    let last = 2;
    while ([...this.containers].some(({ address }) => address === `10.32.0.${last}`)) last++;
    const container = {
      id: `${++this.count}`,
      service,
      agent,
      labels,
      address: `10.32.0.${last}`,
      since: this.clock.now(),
    };
    this.containers.add(container);
    agent.add(container.id);
    return container;
  }

  public remove(container: Container): void {
    this.containers.delete(container);
    container.agent.remove(container.id);
  }

  public state(): MasterState | undefined {
    if (this.leader === undefined) return undefined;
    const agents = this.agents.map((_, index) =>
      agentJson(index + 1, { resources: { "format-7": 1, [`backups@${index + 1}`]: 1 } }),
    );
    const known = [...this.containers].filter(({ agent }) => agent !== this.awaited);
    const frameworks = known.map(({ id, service, address, agent, since, labels }) => {
      const place = {
        container_id: { value: id },
        network_infos: [{ ip_addresses: [{ ip_address: address }] }],
      };
      const statuses = [{ state: "TASK_RUNNING", timestamp: since, container_status: place }];
      const slave = `A-${this.agents.indexOf(agent) + 1}`;
      return frameworkJson(
        id,
        taskJson(`${service}-${id}-20260101000000`, { statuses, labels, slave_id: slave }),
      );
    });
    return masterState(frameworks, {
      id: this.leader,
      leader: `master@${this.leader}:5050`,
      elected_time: this.clock.now(),
      slaves: agents.filter(({ hostname }) => hostname !== this.awaited?.address),
      recovered_slaves: agents.filter(({ hostname }) => hostname === this.awaited?.address),
    });
  }

  /** A clock and a network that end with the process. */
  public runtimeOf(address: string): Pick<Host, "clock" | "network"> {
    let isAlive = true;
    const open: Pick<Connection, "close">[] = [];
    const own = <T extends Pick<Connection, "close">>(one: T): T => (open.push(one), one);
    this.killers.set(address, () => {
      isAlive = false;
      for (const one of open) one.close();
    });
    const after: Clock["after"] = (seconds, action) => this.clock.after(seconds, () => isAlive && action());
    const network: Network = {
      connect: (...args) => own(this.network.connect(...args, address)),
      listen: (at, port, to) =>
        own({
          close: this.network.listen(at, port, {
            ...to,
            accept: (start, caller) => to.accept((one) => own(start(one)), caller),
          }),
        }).close,
    };
    const { now, elapsed } = this.clock;
    return {
      network,
      clock: { now, elapsed, after, sleep: (seconds) => new Promise((done) => after(seconds, done)) },
    };
  }
}
