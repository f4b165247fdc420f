import { EventEmitter } from "node:events";
import * as net from "node:net";
import { Connection, Gossip } from "./connection";
import { Link, mergePeers, Peer, reachable, undialled } from "./topology";

/** Port on which routers connect to each other. */
const MESH_PORT = 6783;

const TICK_MS = 1000;

/** Options of a router. */
export interface MeshOptions {
  readonly name: string;
  readonly nick: string;
  readonly password: string;
  readonly elects: boolean;
  /** Maximum number of connections; 0 for no limit. */
  readonly connLimit: number;
}

/** An address to which a router must connect, and the state of that connection. */
export interface Target {
  readonly address: string;
  state: string;
  reason: string;
}

/** Seconds before the second attempt to connect to an address, and the longest time between attempts. */
const [FIRST_RETRY_SEC, LAST_RETRY_SEC] = [2, 360];

/** Time of the next attempt to connect to an address, and the delay before it. */
interface Retry {
  readonly at: number;
  readonly seconds: number;
}

interface MeshEvents {
  /** A peer has connected or disconnected; its address has no port. */
  linked: [address: string, own: string];
  unlinked: [address: string];
  gossip: [from: string, gossip: Gossip];
}

/** The network of routers that know the same password. Each is connected to all others. */
export class Mesh extends EventEmitter<MeshEvents> {
  /** The peers to which it must connect, by address. */
  public readonly targets = new Map<string, Target>();
  private known: readonly Peer[] = [];
  private readonly connections = new Set<Connection>();
  private readonly dialling = new Set<string>();
  private readonly retries = new Map<string, Retry>();
  private version = Date.now();

  constructor(private readonly options: MeshOptions) {
    super();
    this.refresh();
    net.createServer((socket) => this.take(socket, false)).listen(MESH_PORT);
    setInterval(() => this.dial(), TICK_MS);
  }

  /** The peers that can be reached, this one included. */
  public get peers(): readonly Peer[] {
    return reachable(this.known, this.options.name);
  }

  /** Its established connections. */
  public get established(): readonly Connection[] {
    return [...this.connections].filter(({ state }) => state === "established");
  }

  /** Connects to an address, and keeps trying. */
  public connect(address: string): void {
    this.retries.delete(address);
    if (!this.targets.has(address)) this.targets.set(address, { address, state: "connecting", reason: "" });
  }

  /** Stops trying to connect to an address. */
  public forget(address: string): void {
    this.targets.delete(address);
  }

  /** Name of a peer for messages. */
  public describe(name: string): string {
    const nick = this.known.find((peer) => peer.name === name)?.nick;
    return nick === undefined ? name : `${name}(${nick})`;
  }

  /** Sends a message to all connected peers. */
  public broadcast(gossip: (peers: readonly Peer[]) => Gossip): void {
    for (const connection of this.established) connection.send(gossip(this.peers));
  }

  /** Sends a message to one peer. */
  public tell(name: string, gossip: Gossip): void {
    this.established.find(({ peer }) => peer?.name === name)?.send(gossip);
  }

  /** Ends the connections to a peer. */
  public drop(name: string, reason: string): void {
    for (const connection of this.established) if (connection.peer?.name === name) connection.close(reason);
  }

  private dial(): void {
    const linked = this.established.map(hostOf);
    const wanted = [...this.targets.keys(), ...undialled(this.known, this.options.name)];
    for (const address of wanted) {
      if (linked.includes(address) || this.dialling.has(address)) continue;
      if (this.targets.get(address)?.state === "self") continue;
      if ((this.retries.get(address)?.at ?? 0) > Date.now()) continue;
      this.postpone(address);
      this.dialling.add(address);
      const socket = net.connect({ host: address, port: MESH_PORT, timeout: 5000 });
      socket.once("timeout", () => socket.destroy());
      socket.once("connect", () => this.take(socket, true, address));
      socket.once("error", (error) => this.note(address, "failed", error.message));
      socket.once("close", () => this.dialling.delete(address));
    }
  }

  /**
   * Schedules the next attempt to connect to an address. Like the real router, it tries an unreachable peer less and less often:
   * after some minutes, only every few minutes.
   */
  private postpone(address: string): void {
    const seconds = this.retries.get(address)?.seconds ?? FIRST_RETRY_SEC;
    const at = Date.now() + seconds * (0.5 + Math.random()) * 1000;
    this.retries.set(address, { at, seconds: Math.min(seconds * 1.5, LAST_RETRY_SEC) });
  }

  private take(socket: net.Socket, outbound: boolean, target?: string): void {
    const { name, nick, password } = this.options;
    const connection = new Connection({
      socket,
      own: { name, nick },
      password,
      outbound,
      established: (own) => this.admit(own),
      heard: (own, gossip) => this.hear(own, gossip),
      closed: (own) => this.closed(own, target),
    });
    this.connections.add(connection);
  }

  /**
   * Accepts an established connection. Of two connections between the same peers, the one opened by the peer with the lower name
   * stays.
   */
  private admit(connection: Connection): void {
    const others = this.established.filter(
      (other) => other !== connection && other.peer?.name === connection.peer?.name,
    );
    const { connLimit } = this.options;
    if (others.length === 0 && connLimit > 0 && this.established.length > connLimit)
      return connection.close(`Connection limit reached (${connLimit})`);
    const isRetained = connection.outbound === this.options.name < (connection.peer?.name ?? "");
    if (others.length > 0 && !isRetained) return connection.close("Multiple connections");
    for (const other of others) other.close("Multiple connections");
    this.note(hostOf(connection), "established", "");
    this.retries.delete(hostOf(connection));
    this.refresh();
    this.emit("linked", hostOf(connection), connection.ownAddress);
  }

  private hear(connection: Connection, gossip: Gossip): void {
    if (gossip.kind === "view")
      this.known = mergePeers(
        this.known,
        gossip.peers.filter(({ name }) => name !== this.options.name),
      );
    this.emit("gossip", connection.peer?.name ?? "", gossip);
  }

  private closed(connection: Connection, target?: string): void {
    this.connections.delete(connection);
    const isSelf = connection.peer?.name === this.options.name;
    if (target !== undefined) this.note(target, isSelf ? "self" : "failed", connection.reason);
    this.refresh();
    const host = hostOf(connection);
    if (!this.established.some((other) => hostOf(other) === host)) this.emit("unlinked", host);
  }

  private note(address: string, state: string, reason: string): void {
    const target = this.targets.get(address);
    if (target === undefined) return;
    target.state = state;
    target.reason = reason;
  }

  /** Updates the description of itself that it sends to other peers. */
  private refresh(): void {
    const { name, nick, elects } = this.options;
    const links = this.established.map((connection): Link => ({
      name: connection.peer?.name ?? "",
      nick: connection.peer?.nick ?? "",
      address: hostOf(connection),
      outbound: connection.outbound,
      established: true,
    }));
    this.version = Math.max(this.version + 1, Date.now());
    this.known = mergePeers(this.known, [{ name, nick, elects, version: this.version, links }]);
  }
}

function hostOf({ address }: Connection): string {
  return address.replace(/:\d+$/, "");
}
