import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import * as readline from "node:readline";
import { Hello, isProof, prove } from "./handshake";
import type { Ring } from "./ring";
import type { Peer } from "./topology";

/** Messages between peers that have proved to know the same password. */
export type Gossip =
  | {
      readonly kind: "view";
      readonly peers: readonly Peer[];
      readonly range: string;
      readonly ring: Ring;
      /** Names of the peers that created the ring. */
      readonly seeds: readonly string[];
    }
  /** Request for addresses. */
  | { readonly kind: "space" };

export type ConnectionState = "pending" | "established" | "failed";

/** Options and callbacks of a connection. */
export interface ConnectionOptions {
  readonly socket: Socket;
  readonly own: { readonly name: string; readonly nick: string };
  readonly password: string;
  readonly outbound: boolean;
  established(connection: Connection): void;
  heard(connection: Connection, gossip: Gossip): void;
  closed(connection: Connection): void;
}

/** Silence after which the other end counts as gone, in milliseconds. */
const SILENCE_MS = 10_000;

const TEXTS = {
  self: "cannot connect to ourself",
  password: "Unable to decrypt TCP msg",
} as const;

/** A connection to another router. */
export class Connection {
  public state: ConnectionState = "pending";
  /** Why it failed. */
  public reason = "";
  public peer?: Hello;
  private readonly challenge = randomUUID();

  constructor(private readonly options: ConnectionOptions) {
    const { socket, own } = options;
    socket.setTimeout(SILENCE_MS, () => socket.destroy());
    socket.on("error", (error) => this.fail(error.message));
    socket.on("close", () => options.closed(this));
    const lines = readline.createInterface({ input: socket });
    lines.on("error", () => undefined);
    lines.on("line", (line) => this.read(JSON.parse(line) as Record<string, unknown>));
    this.write({ ...own, challenge: this.challenge });
  }

  /** Whether this side opened it. */
  public get outbound(): boolean {
    return this.options.outbound;
  }

  /** Address of this end, without a port. */
  public get ownAddress(): string {
    return (this.options.socket.localAddress ?? "").replace(/^::ffff:/, "");
  }

  /** Address and port of the other end. */
  public get address(): string {
    const { remoteAddress = "", remotePort = 0 } = this.options.socket;
    return `${remoteAddress.replace(/^::ffff:/, "")}:${remotePort}`;
  }

  /** Sends a message to the other end, if the connection is established. */
  public send(gossip: Gossip): void {
    if (this.state === "established") this.write(gossip);
  }

  /** Closes it. The other end still reads the messages sent before, and finds out the reason by itself. */
  public close(reason: string): void {
    this.fail(reason);
    this.options.socket.end();
  }

  private read(message: Record<string, unknown>): void {
    if (this.state === "failed") return;
    if (this.state === "established") return this.options.heard(this, message as unknown as Gossip);
    if (this.peer === undefined) this.greet(message as unknown as Hello);
    else this.check(String(message.proof));
  }

  private greet(peer: Hello): void {
    const { own, password } = this.options;
    this.peer = peer;
    if (peer.name === own.name) return this.close(TEXTS.self);
    this.write({ proof: prove(password, peer.challenge, own.name) });
  }

  private check(proof: string): void {
    const { password, established } = this.options;
    if (!isProof(proof, password, this.challenge, this.peer?.name ?? "")) return this.close(TEXTS.password);
    this.state = "established";
    established(this);
  }

  private fail(reason: string): void {
    this.state = "failed";
    this.reason ||= reason;
  }

  private write(message: object): void {
    this.options.socket.write(`${JSON.stringify(message)}\n`);
  }
}
