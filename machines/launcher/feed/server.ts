import { FEED_PORT } from "../../../lib/contracts/ports";
import { Channel } from "../../runtime/feed/channel";
import {
  type FeedResponse,
  decode,
  encode,
  HEARTBEAT_SEC,
  type Question,
  secretOf,
  type Topic,
} from "../../runtime/feed/messages";
import type { Connection, ConnectionListener, Host } from "../../runtime/system/ports";
import type { Broadcast, Subscriber } from "./broadcast";

/** How long a caller has to prove that it knows the secret, and how many may be trying. Unprotected tasks can reach the port. */
const STRANGERS = { seconds: 10, most: 4096 };
/** The pause before the next try to listen, in seconds. On a host of your own, the address comes with Weave. */
const LISTEN_SEC = 1;

export interface FeedHandlers {
  readonly topics: Readonly<Record<Topic, Broadcast>>;
  /** An agent has been added to the subscribers of a topic. */
  subscribed(topic: Broadcast, subscriber: Subscriber): void;
  respond(question: Question, caller: string): Promise<FeedResponse | undefined>;
}

/** Accepts the connections of agents and commands. */
export class FeedServer {
  /** Each with the function that cancels its time limit. */
  private readonly strangers = new Map<Channel, () => void>();
  private lastError = "";

  constructor(
    private readonly host: Pick<Host, "address" | "clock" | "files" | "log" | "network" | "paths">,
    private readonly handlers: FeedHandlers,
  ) {
    this.listen();
    this.beat();
  }

  private listen(): void {
    const { network, address, clock } = this.host;
    network.listen(address, FEED_PORT, {
      accept: (connect, caller) => this.accept(connect, caller),
      failed: (reason) => {
        if (reason !== this.lastError) this.host.log(`cannot serve the feed for agents yet: ${reason}`);
        this.lastError = reason;
        clock.after(LISTEN_SEC, () => this.listen());
      },
    });
  }

  private beat(): void {
    const heartbeat = encode({});
    for (const { subscribers } of Object.values(this.handlers.topics))
      for (const { channel } of subscribers.values()) channel.send(heartbeat);
    this.host.clock.after(HEARTBEAT_SEC, () => this.beat());
  }

  private accept(connect: (to: ConnectionListener) => Connection, caller: string): void {
    const { host, handlers, strangers } = this;
    let topic: Broadcast;
    let subscriber: Subscriber | undefined;
    const channel: Channel = new Channel(connect, (name) => secretOf(host, name), {
      opened: (name) => (topic = handlers.topics[name]),
      message: (bytes) => {
        this.forgetStranger(channel);
        const { hello, applied, question, requests, samples, drained } = decode(bytes);
        if (drained !== undefined && subscriber !== undefined) topic.noteDrained(subscriber, drained);
        if (requests !== undefined && subscriber !== undefined) subscriber.requests = requests;
        if (samples !== undefined && subscriber !== undefined) (subscriber.samples ??= []).push(...samples);
        if (question !== undefined) void this.reply(channel, question, caller);
        if (applied !== undefined && subscriber !== undefined) topic.confirm(subscriber, applied);
        if (hello === undefined) return;
        subscriber = { ...hello, channel, since: host.clock.elapsed() };
        topic.subscribers.get(hello.address)?.channel.close();
        topic.subscribers.set(hello.address, subscriber);
        handlers.subscribed(topic, subscriber);
      },
      closed: () => {
        this.forgetStranger(channel);
        if (subscriber !== undefined) topic.subscribers.delete(subscriber.address);
      },
    });
    const cancel = host.clock.after(STRANGERS.seconds, () => channel.closed());
    const [oldest] = strangers.set(channel, cancel).keys();
    if (strangers.size > STRANGERS.most) oldest?.closed();
  }

  private forgetStranger(channel: Channel): void {
    this.strangers.get(channel)?.();
    this.strangers.delete(channel);
  }

  private async reply(channel: Channel, question: Question, caller: string): Promise<void> {
    channel.send(encode({ answer: await this.handlers.respond(question, caller) }));
    channel.close();
  }
}
