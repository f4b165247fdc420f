import * as http from "node:http";
import type * as net from "node:net";
import { type Cidr, formatAddress, formatCidr, parseCidr } from "../../../lib/contracts/ipv4";
import type { Machine } from "../machine";
import { AgentNetwork, DNS_PORT } from "./agent-network";
import { installFilters, macOf } from "./agent-program";
import { addBridge } from "./links";
import type { MesosDns } from "./mesos-dns";
import type { Switch } from "./switch";

const WEAVE_PORT = 6784;

/** Ports on which the rehearsal listens in a machine whose tasks have a network. */
export const NETWORK_PORTS = [DNS_PORT, WEAVE_PORT];

const WEAVE_DEFAULT_RANGE = parseCidr("10.32.0.0/12") as Cidr;

const UNPROTECTED = "A rehearsal does not protect tasks with hostPorts, or on agents of an existing cluster";

/** Options for the network of a cluster's tasks. */
export interface NetworkOptions {
  readonly switch: Promise<Switch>;
  /**
   * The addresses of tasks.
   *
   * @default - that of Weave
   */
  readonly range?: string;
  /**
   * Folders of this computer in which nft and conntrack are looked for.
   *
   * @default - those of its distribution
   */
  readonly filterFolders?: readonly string[];
}

/** The network of a cluster's tasks. As with Weave, each has a namespace of its own, and all are on one Ethernet with the agents' bridges. */
export class TaskNetwork {
  private readonly range: Cidr;
  /** The addresses of all agents that were ever connected. Their bridges have the last addresses of the range, in this order. */
  private readonly peers: string[] = [];
  private readonly connecting = new WeakMap<Machine, Promise<AgentNetwork>>();
  private readonly links = new WeakMap<Machine, string>();
  /** By the names of their machines. */
  private readonly agents = new Map<string, AgentNetwork>();
  private readonly taken = new Set<string>();
  /** Answers with the part of Weave's report from which agents know each other's bridges. */
  private readonly weave = http.createServer((_request, response) => {
    const report = { Router: { Peers: this.peers.map((address) => ({ Name: macOf(address) })) } };
    response.setHeader("Connection", "close").end(JSON.stringify(report));
  });
  private bridge?: Promise<string>;
  private nextIndex = 0;

  constructor(
    private readonly options: NetworkOptions,
    public readonly mesosDns: MesosDns,
  ) {
    this.range = parseCidr(options.range ?? "") ?? WEAVE_DEFAULT_RANGE;
  }

  /** Lines about what does not work as on a real cluster. */
  public get advice(): string[] {
    const agents = [...this.agents.values()];
    const open = [...new Set(agents.flatMap(({ unprotected }) => [...unprotected]))].sort().join(", ");
    return [
      ...agents.flatMap(({ advice }) => advice ?? []),
      ...(open === "" ? [] : [`${UNPROTECTED}: ${open}.`]),
    ];
  }

  /** Connects an agent, unless it is connected. */
  public connect(machine: Machine): Promise<AgentNetwork> {
    const connecting = this.connecting.get(machine) ?? this.plug(machine);
    this.connecting.set(machine, connecting);
    return connecting;
  }

  /** Disconnects an agent whose machine is going. Its namespace may last a little longer, and would answer for its successor. */
  public async disconnect(machine: Machine): Promise<void> {
    const link = this.links.get(machine);
    this.agents.delete(machine.name);
    if (link !== undefined) await (await this.options.switch).unplug(link);
  }

  /** Takes the next free address for a task; undefined if there is none. */
  public takeAddress(): string | undefined {
    // the upper quarter is for bridges
    const count = (this.range.size * 3) / 4 - 1;
    while (this.taken.size < count) {
      const address = formatAddress(this.range.first + 1 + (this.nextIndex++ % count));
      if (this.taken.has(address)) continue;
      this.taken.add(address);
      return address;
    }
    return undefined;
  }

  public releaseAddress(address: string): void {
    this.taken.delete(address);
  }

  /** Opens a connection to an address from an agent's network. */
  public dial(machine: string, address: string, port: number, protocol?: string): net.Socket | undefined {
    return this.agents.get(machine)?.relay.connect(address, port, protocol);
  }

  private async plug(machine: Machine): Promise<AgentNetwork> {
    const { range, peers, options } = this;
    if (!peers.includes(machine.address)) peers.push(machine.address);
    const address = formatAddress(range.first + range.size - 2 - peers.indexOf(machine.address));
    const bridge = { address, range: formatCidr(range) };
    const between = await options.switch;
    this.bridge ??= between.addBridge();
    this.links.set(machine, await between.plug(await this.bridge, machine.pid));
    const [relay, filters] = await Promise.all([
      machine.openNetwork(),
      installFilters(machine, options.filterFolders),
      addBridge(machine, bridge),
    ]);
    machine.listener(WEAVE_PORT)?.on("connection", (socket) => this.weave.emit("connection", socket));
    const agent = new AgentNetwork(machine, bridge, relay, filters, this.mesosDns);
    this.agents.set(machine.name, agent);
    return agent;
  }
}
