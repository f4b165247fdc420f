import type { CanarySample } from "../../runtime/feed/canary-samples";
import type { Channel } from "../../runtime/feed/channel";
import { type Drain, encode, type Hello, type RequestCounts } from "../../runtime/feed/messages";
import { changeFrom, published, type PublishedTable } from "../../runtime/feed/published-table";
import type { Rows, Table } from "../../runtime/feed/table";
import type { Host } from "../../runtime/system/ports";

/** An agent that follows a topic. */
export interface Subscriber extends Hello {
  readonly channel: Pick<Channel, "send" | "close">;
  /** When it came, by `Clock.elapsed`. */
  readonly since: number;
  has: Hello["has"];
  /** The last versions that it has got and confirmed. */
  sent?: number;
  applied?: number;
  /** The last response of a router to `counted`. */
  requests?: RequestCounts;
  /** Its responses to `asksSamples` that nobody has taken yet. */
  samples?: CanarySample[];
}

/** A version for whose confirmations someone waits. Times are by `Clock.elapsed`. */
export interface Confirmation {
  readonly version: number;
  readonly sentAt: number;
  /** The addresses of the agents that have not confirmed it yet. */
  readonly awaited: Set<string>;
  completedAt?: number;
}

/** Sends the tables of one topic to its agents, and collects their confirmations. A change is encoded once for all of them. */
export class Broadcast implements TopicWriter {
  /** By their addresses. */
  public readonly subscribers = new Map<string, Subscriber>();
  public isWanted = false;
  public leaving: ReadonlySet<string> = new Set();
  /** The frameworks that get new connections by the last version. */
  public served: ReadonlySet<string> = new Set();
  /** For each framework that has lately left `served`, the first version without it. */
  public readonly left = new Map<string, Confirmation>();
  private nextServed = this.served;
  private readonly next = new Map<string, Rows<unknown>>();
  private tables = new Map<string, PublishedTable>();
  private version = 0;
  private readonly open = new Set<Confirmation>();
  /** By the id of each drain, the addresses of the agents that have not reported its end yet. */
  private readonly drains = new Map<string, Set<string>>();

  /**
   * @param expected gives the addresses of the agents that should confirm
   * @param completed called when the last agent has confirmed a version for which someone waits, or reported the end of a drain
   */
  constructor(
    private readonly host: Pick<Host, "clock" | "periods">,
    private readonly expected: () => readonly string[],
    private readonly completed: () => void,
  ) {}

  public set<Row>(table: Table<Row>, rows: Rows<Row> | undefined): void {
    if (rows === undefined) this.next.delete(table);
    else this.next.set(table, rows);
  }

  public setServed(frameworks: ReadonlySet<string>): void {
    this.nextServed = frameworks;
  }

  public has(table: string): boolean {
    return this.tables.has(table);
  }

  /** Sends each agent what it lacks. */
  public flush(): void {
    const before = this.tables;
    this.tables = new Map([...this.next].map(([name, rows]) => [name, published(rows, before.get(name))]));
    if ([...this.tables].some(([name, { hash }]) => hash !== before.get(name)?.hash)) this.version++;
    const messages = new Map<string, Buffer>();
    for (const one of this.subscribers.values()) if (one.sent !== this.version) this.update(one, messages);
    this.noteLeft();
  }

  public confirm(subscriber: Subscriber, version: number): void {
    subscriber.applied = version;
    for (const one of this.open) {
      if (one.version <= version) one.awaited.delete(subscriber.address);
      if (one.awaited.size > 0) continue;
      one.completedAt = this.host.clock.elapsed();
      this.open.delete(one);
      this.completed();
    }
  }

  /** Begins to collect the confirmations of the last version. */
  public awaitConfirmation(): Confirmation {
    const { version } = this;
    const sentAt = this.host.clock.elapsed();
    const awaited = new Set(this.expected().filter((one) => this.subscribers.get(one)?.applied !== version));
    if (awaited.size === 0) return { version, sentAt, awaited, completedAt: sentAt };
    const confirmation = { version, sentAt, awaited };
    this.open.add(confirmation);
    return confirmation;
  }

  /**
   * Whether agents have reported that a task has no connections left. The first call asks them.
   *
   * @param agent the address of the only one to ask
   */
  public isDrained(drain: Drain, agent?: string): boolean {
    const known = this.drains.get(drain.id);
    if (known !== undefined) return known.size === 0;
    const awaited = new Set(agent === undefined ? this.expected() : [agent]);
    if (awaited.size === 0) return false;
    this.drains.set(drain.id, awaited);
    this.host.clock.after(drain.seconds, () => this.drains.delete(drain.id));
    const message = encode({ drain });
    for (const one of awaited) this.subscribers.get(one)?.channel.send(message);
    return false;
  }

  public noteDrained({ address }: Subscriber, id: string): void {
    const awaited = this.drains.get(id);
    if (awaited?.delete(address) && awaited.size === 0) this.completed();
  }

  /** @param messages the messages encoded so far, which agents with the same tables share */
  private update(subscriber: Subscriber, messages: Map<string, Buffer>): void {
    const { has } = subscriber;
    const { version } = this;
    const lacking = [...this.tables].filter(([name, { hash }]) => has[name] !== hash);
    const key = lacking.map(([name, { delta: step }]) => `${name} ${step && step.from === has[name]}`).join();
    const message =
      messages.get(key) ??
      encode({ version, changes: lacking.map(([name, table]) => changeFrom(has[name], name, table)) });
    messages.set(key, message);
    subscriber.has = { ...has, ...Object.fromEntries(lacking.map(([name, { hash }]) => [name, hash])) };
    subscriber.sent = version;
    subscriber.channel.send(message);
  }

  private noteLeft(): void {
    const { clock, periods } = this.host;
    const now = clock.elapsed();
    for (const one of this.open) if (now - one.sentAt > periods.CONFIRM_SEC) this.open.delete(one);
    if (this.nextServed === this.served) return;
    for (const [framework, { sentAt }] of this.left)
      if (this.nextServed.has(framework) || now - sentAt > periods.LEAVING_SEC) this.left.delete(framework);
    let confirmation: Confirmation | undefined;
    for (const framework of this.served)
      if (!this.nextServed.has(framework))
        this.left.set(framework, (confirmation ??= this.awaitConfirmation()));
    this.served = this.nextServed;
  }
}

/** Controllers put the tables of one topic here. All changes of one pass reach an agent together. */
export interface TopicWriter {
  /** Whether this launcher leads, or an agent follows it. Otherwise a controller need not compute its tables. */
  readonly isWanted: boolean;
  /** The frameworks that are about to end, and must get no new connections. It is the same object until it changes. */
  readonly leaving: ReadonlySet<string>;
  /**
   * Replaces a table. Agents get only the rows that differ. This costs nothing if `rows` is the same object as before.
   *
   * @param rows undefined if they are unknown, as while a new leader lacks agents. Agents then keep what they have.
   */
  set<Row>(table: Table<Row>, rows: Rows<Row> | undefined): void;
  /** Names the frameworks to whose tasks the tables send new connections. A planned stop waits until agents no longer use its task. */
  setServed(frameworks: ReadonlySet<string>): void;
}
