import { randomBytes } from "node:crypto";
import { Broadcast } from "../../machines/launcher/feed/broadcast";
import { FeedServer } from "../../machines/launcher/feed/server";
import { pathsOf } from "../../machines/runtime/model/paths";
import { DEFAULT_PERIODS } from "../../machines/runtime/model/periods";
import { nodeClock } from "../../machines/runtime/system/node-clock";
import { nodeDisk } from "../../machines/runtime/system/node-disk";
import { nodeNetwork } from "../../machines/runtime/system/node-network";
import type { Clock, Network } from "../../machines/runtime/system/ports";

export const WEAVE_SECRET = 'WEAVE_PASSWORD="only-for-a-test"\n';

const CONFIRM_SEC = 100;

/** Its timers do not keep the process alive. */
const clock: Clock = {
  ...nodeClock,
  after(seconds, action) {
    const timer = setTimeout(action, seconds * 1000).unref();
    return () => clearTimeout(timer);
  },
};

/** The launcher's real server of the feed, at an address of its own on loopback, with the tables that a test sets. */
export class LoopbackFeed {
  public readonly address = `127.${randomBytes(2).join(".")}.52`;
  public readonly topic: Broadcast;
  private isSilent = false;
  private stopListening?: () => void;

  /** @param agent the address of the only agent */
  constructor(agent: string, secret = WEAVE_SECRET) {
    const periods = { ...DEFAULT_PERIODS, CONFIRM_SEC };
    const topic = (this.topic = new Broadcast(
      { clock, periods },
      () => [agent],
      () => undefined,
    ));
    const network: Network = {
      ...nodeNetwork,
      listen: (...args) => (this.stopListening = nodeNetwork.listen(...args)),
    };
    const files = { ...nodeDisk, read: () => (this.isSilent ? undefined : secret) };
    new FeedServer(
      { clock, network, files, address: this.address, paths: pathsOf(""), log: console.error },
      {
        topics: { network: topic, routes: topic },
        subscribed: () => topic.flush(),
        respond: async () => undefined,
      },
    );
  }

  /** Sends the tables, and waits until the agent has confirmed them. */
  public async publish(): Promise<void> {
    this.isSilent = false;
    this.topic.flush();
    const { awaited, sentAt } = this.topic.awaitConfirmation();
    while (awaited.size > 0) {
      if (clock.elapsed() - sentAt > CONFIRM_SEC)
        throw new Error(`the agent has not confirmed the feed within ${CONFIRM_SEC} s`);
      await clock.sleep(0.01);
    }
  }

  /** Refuses the agent until the next `publish`. */
  public silence(): void {
    this.isSilent = true;
    for (const { channel } of this.topic.subscribers.values()) channel.close();
    this.topic.subscribers.clear();
  }

  public close(): void {
    this.silence();
    this.stopListening?.();
  }
}
