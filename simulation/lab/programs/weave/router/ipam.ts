import * as fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type Cidr, formatAddress, formatCidr, parseAddress } from "../../../../../lib/contracts/ipv4";

import type { Gossip } from "./connection";
import type { Mesh } from "./mesh";
import { divide, donate, freeAddress, mergeRings, richest, Ring, takeOver } from "./ring";

/** How the first ring is agreed on: by a quorum of this many peers, or by other peers only. */
export type IpamInit = { readonly kind: "consensus"; readonly peers: number } | { readonly kind: "observer" };

/** Data that is kept across restarts. */
interface Stored {
  readonly range: string;
  readonly ring: Ring;
  readonly seeds: readonly string[];
  /** Addresses by the id of their container. */
  readonly addresses: Readonly<Record<string, string>>;
}

const TICK_MS = 1000;
const RETRY_MS = 200;

/** How long a peer may take to answer a request for addresses, in milliseconds. */
const RESPONSE_MS = 3000;

/** Number of ticks for which a quorum must last. By then every peer knows whether there is a ring already. */
const STEADY_TICKS = 2;

/** Allocates addresses from this peer's part of the range. It has no part until a quorum of peers has met. */
export class Ipam {
  public ring: Ring = [];
  /** Names of the peers that created the ring. Peers whose rings were created by different ones refuse each other. */
  private seeds: readonly string[] = [];
  /** Ids of containers that wait for an address. */
  public readonly pending = new Set<string>();
  private addresses: Record<string, string> = {};
  private steady = 0;
  private requestedAt = 0;

  constructor(
    private readonly name: string,
    public readonly range: Cidr,
    private readonly init: IpamInit,
    private readonly mesh: Mesh,
    private readonly file: string,
  ) {
    this.recall();
    mesh.on("gossip", (from, gossip) => {
      if (gossip.kind === "view") return this.learn(from, gossip);
      // a request makes the only peer of a quorum create the ring
      if (this.quorum === 1) this.establish([this.name]);
      this.set(donate(this.ring, this.name, from, this.taken));
    });
    mesh.on("linked", () => this.broadcast());
    setInterval(() => this.tick(), TICK_MS);
  }

  /** Number of peers that must agree; undefined if this one only observes. */
  public get quorum(): number | undefined {
    return this.init.kind === "consensus" ? Math.floor(this.init.peers / 2) + 1 : undefined;
  }

  /** Names of the reachable peers that take part in the agreement. */
  public get electors(): readonly string[] {
    return this.mesh.peers.filter(({ elects }) => elects).map(({ name }) => name);
  }

  /** Addresses in use. */
  public get taken(): readonly number[] {
    return Object.values(this.addresses).flatMap((address) => parseAddress(address) ?? []);
  }

  /** Allocates an address for a container, and waits until there is one. */
  public async allocate(id: string, wanted: AbortSignal): Promise<string | undefined> {
    while (!wanted.aborted && this.addresses[id] === undefined) {
      // in each round, because an earlier request for the same container may have given up and removed it
      this.pending.add(id);
      // a peer that forms the quorum alone does not wait for others that may know a ring
      if (this.quorum === 1) this.establish([this.name]);
      if (!this.take(id)) await sleep(RETRY_MS);
    }
    this.pending.delete(id);
    return this.addresses[id];
  }

  /** Gives a container an address that a user chose. */
  public claim(id: string, address: string): void {
    this.addresses = { ...this.addresses, [id]: address };
    this.store();
  }

  /** Frees the address of a container. */
  public release(id: string): void {
    this.addresses = Object.fromEntries(Object.entries(this.addresses).filter(([other]) => other !== id));
    this.store();
  }

  /** Takes over the addresses of a peer that is gone for good. Returns their number. */
  public takeOver(peer: string): number {
    const before = this.ring.filter((span) => span.peer === peer);
    this.set(takeOver(this.ring, peer, this.name));
    return before.reduce((sum, { size }) => sum + size, 0);
  }

  /** Gives all addresses of this peer to another one, as it is about to go. */
  public giveAway(): void {
    const other = this.mesh.peers.find(({ name }) => name !== this.name);
    if (other !== undefined) this.set(takeOver(this.ring, this.name, other.name));
  }

  /** Loads the data from before a restart, unless it belongs to another range. */
  private recall(): void {
    if (!fs.existsSync(this.file)) return;
    const stored = JSON.parse(fs.readFileSync(this.file, "utf8")) as Stored;
    if (stored.range !== this.rangeText) return;
    this.ring = stored.ring;
    this.seeds = stored.seeds;
    this.addresses = { ...stored.addresses };
  }

  /** Merges a peer's ring into this one. Peers with another range, or with a ring that others created, are refused. */
  private learn(from: string, { range, ring, seeds }: Gossip & { readonly kind: "view" }): void {
    const reason = this.refusal(range, seeds);
    if (reason !== undefined) return this.mesh.drop(from, reason);
    if (this.seeds.length === 0) this.seeds = seeds;
    this.set(mergeRings(this.ring, ring));
  }

  /** @see https://github.com/weaveworks/weave/blob/v2.8.1/ipam/ring/ring.go for the rules */
  private refusal(range: string, seeds: readonly string[]): string | undefined {
    const text = (names: readonly string[]) => `[${names.map((name) => this.mesh.describe(name)).join(" ")}]`;
    if (seeds.length > 0 && this.seeds.length > 0 && seeds.join() !== this.seeds.join())
      return `IP allocation was seeded by different peers (received: ${text(seeds)}, ours: ${text(this.seeds)})`;
    if (range !== this.rangeText)
      return `Incompatible IP allocation ranges (received: ${range}, ours: ${this.rangeText})`;
    return undefined;
  }

  /** Creates the first ring by dividing the range. */
  private establish(peers: readonly string[]): void {
    if (this.ring.length > 0) return;
    this.seeds = [...peers].sort();
    this.set(divide(this.range, peers));
  }

  private get rangeText(): string {
    return formatCidr(this.range);
  }

  private take(id: string): boolean {
    const free = freeAddress(this.ring, this.name, this.taken, this.range);
    if (free === undefined) {
      this.requestSpace();
      return false;
    }
    this.addresses = { ...this.addresses, [id]: formatAddress(free) };
    this.store();
    return true;
  }

  /**
   * Asks the peer with the most addresses for some. It makes one request at a time, because each one takes half of that peer's
   * free addresses.
   */
  private requestSpace(): void {
    if (Date.now() - this.requestedAt < RESPONSE_MS) return;
    const peers = this.mesh.established.map(({ peer }) => peer?.name ?? "");
    const donor =
      this.ring.length === 0 ? this.electors.find((name) => peers.includes(name)) : richest(this.ring, peers);
    if (donor === undefined) return;
    this.requestedAt = Date.now();
    this.mesh.tell(donor, { kind: "space" });
  }

  private tick(): void {
    const { electors, quorum } = this;
    const isMine =
      quorum !== undefined && quorum > 1 && electors.length >= quorum && electors[0] === this.name;
    this.steady = this.ring.length === 0 && isMine ? this.steady + 1 : 0;
    if (this.steady > STEADY_TICKS) this.establish(electors);
    this.broadcast();
  }

  private broadcast(): void {
    const { rangeText: range, ring, seeds } = this;
    this.mesh.broadcast((peers) => ({ kind: "view", peers, range, ring, seeds }));
  }

  private set(ring: Ring): void {
    if (JSON.stringify(ring) === JSON.stringify(this.ring)) return;
    this.ring = ring;
    this.store();
  }

  private store(): void {
    const { rangeText: range, ring, seeds, addresses } = this;
    const stored: Stored = { range, ring, seeds, addresses };
    fs.writeFileSync(`${this.file}.new`, JSON.stringify(stored));
    fs.renameSync(`${this.file}.new`, this.file);
  }
}
