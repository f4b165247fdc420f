import type * as net from "node:net";
import { DNS_DEFAULTS, type DnsConfig } from "../../mesos/dns/config";
import { answerOverTcp, respond } from "../../mesos/dns/dns-server";
import { type MesosState, type Records, recordsOf } from "../../mesos/dns/records";
import { type ClusterState, runningAnywhere, type Task } from "../../mesos/cluster-state";
import { stateJson } from "../../mesos/http/state-json";
import type { Machine } from "../machine";
import type { ApplicationNames } from "./application-names";
import type { Relay, Ways } from "./relay";
import { APPLICATION_DNS } from "./resolv-conf";

/** Port on which an agent answers DNS queries. */
export const DNS_PORT = 53;

const CONFIG: DnsConfig = { ...DNS_DEFAULTS, domain: "weave.local", IPSources: ["netinfo"] };

/** A task that can be reached. */
interface Reached {
  readonly machine: string;
  readonly address: string;
  readonly ports: readonly number[];
}

/**
 * The network of a cluster's tasks: each has an address, the same on every agent, and a name.
 *
 * On an agent every address is local, so a task's program can listen at the task's address there. Relays on the other
 * agents forward connections to it.
 */
export class TaskNetwork {
  private readonly relays = new Map<string, Relay>();
  private state?: ClusterState;
  private told = "[]";

  constructor(public readonly applications: ApplicationNames) {}

  /** Connects an agent. */
  public connect(machine: Machine, relay: Relay): void {
    const seenFrom = (address?: string) =>
      new Map([...this.records(), ...this.applications.seenFrom(address)]);
    machine.listener(DNS_PORT)?.on("connection", (socket) => {
      // a simulated image in an application asks at its own address
      const { localAddress, remoteAddress } = socket;
      const task = localAddress === APPLICATION_DNS ? remoteAddress : localAddress;
      answerOverTcp(socket, CONFIG, () => seenFrom(task));
    });
    relay.answerDns((query, from) => respond(CONFIG, seenFrom(from), query));
    this.relays.set(machine.name, relay);
    this.tellAll();
  }

  /** Disconnects an agent whose machine is gone. */
  public disconnect(machine: Machine): void {
    this.relays.delete(machine.name);
  }

  /** Updates the network after a change in the cluster. While there is no leader, the last known tasks remain. */
  public update(state: ClusterState): void {
    if (state.leader !== undefined) this.state = state;
    const reached = JSON.stringify(this.reached());
    if (reached === this.told) return;
    this.told = reached;
    this.tellAll();
  }

  /** Opens a connection to an address from an agent's network. */
  public dial(machine: string, address: string, port: number, protocol?: string): net.Socket | undefined {
    // Relays pass only TCP on to each other.
    const own = protocol === "udp" ? this.reached().find((task) => task.address === address) : undefined;
    return this.relays.get(own?.machine ?? machine)?.connect(address, port, protocol);
  }

  private tellAll(): void {
    const reached = this.reached();
    for (const [name, relay] of this.relays) relay.tell(this.waysFrom(name, reached));
  }

  private waysFrom(name: string, reached: readonly Reached[]): Ways {
    const ways = reached.flatMap(({ machine, address, ports }): [string, string][] => {
      const relay = this.relays.get(machine);
      if (relay === undefined || machine === name) return [];
      return ports.map((port) => [`${address} ${port}`, relay.socket]);
    });
    return Object.fromEntries(ways);
  }

  private reached(): Reached[] {
    return this.state === undefined ? [] : runningAnywhere(this.state).flatMap(reachedOf);
  }

  private records(): Records {
    const { state } = this;
    if (state?.leader === undefined) return new Map();
    return recordsOf(
      stateJson(state, state.leader, undefined) as MesosState,
      CONFIG.domain,
      CONFIG.IPSources,
    );
  }
}

function reachedOf({ info, machine, statuses }: Task): Reached[] {
  const container = statuses.at(-1)?.container;
  // a task without a network of its own has its agent's address
  if (container?.network === undefined) return [];
  const ports = info.discovery?.ports?.ports ?? [];
  return [{ machine, address: container.address, ports: ports.map(({ number }) => number) }];
}
