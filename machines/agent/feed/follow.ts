import { callLauncher } from "../../runtime/feed/call";
import type { CanarySample } from "../../runtime/feed/canary-samples";
import type { RequestCounts, Topic } from "../../runtime/feed/messages";
import { pathsOf } from "../../runtime/model/paths";
import type { StartFollower } from "../follower";
import type { Machine } from "../machine";
import { Applier } from "./applier";
import type { Drains } from "./drains";
import { Received } from "./received";

/** The pauses between two rounds of all masters, in seconds: while a launcher answers, and otherwise. */
const PAUSE = { shortSec: 0.25, longSec: 1 };
/** For this long, a launcher that has answered may only be restarting or busy. Agents that poll would slow its master down further. */
const ABSENT_SEC = 30;

/** They answer the launcher's questions. */
interface Reporters {
  readonly count?: (services: readonly string[]) => Promise<RequestCounts>;
  readonly samples?: () => Promise<readonly CanarySample[]>;
  readonly drains?: Drains;
}

/**
 * Keeps followers up to date for as long as the program runs.
 *
 * @param cacheFile a file in `/run` that caches the tables over a restart of the program
 */
export function followFeed(
  machine: Machine,
  topic: Topic,
  starts: readonly StartFollower[],
  cacheFile?: string,
  reporters: Reporters = {},
): void {
  const received = new Received(machine, cacheFile);
  const applier = new Applier(machine, starts, received.tables);
  void new Subscription(machine, topic, received, applier, reporters).run();
}

/** It has one connection at a time, so nothing of an earlier leader can come after the news of a later one. */
class Subscription {
  /** The master that is tried first. */
  private preferred?: string;
  /** When a launcher last answered, by `Clock.elapsed`. */
  private heardAt = -Infinity;
  private isPolling = false;
  private lastLine = "";

  constructor(
    private readonly machine: Machine,
    private readonly topic: Topic,
    private readonly received: Received,
    private readonly applier: Applier,
    private readonly reporters: Reporters,
  ) {}

  public async run(): Promise<void> {
    const { clock } = this.machine;
    for (;;) {
      const wasServed = await this.followAny();
      if (clock.elapsed() - this.heardAt > ABSENT_SEC && !this.isPolling) void this.poll();
      await clock.sleep(wasServed ? PAUSE.shortSec : PAUSE.longSec);
    }
  }

  /** Follows the leader's launcher, or else that of a standby, until it ends the connection. Returns whether any has served. */
  private async followAny(): Promise<boolean> {
    const untried = new Set(this.machine.masters);
    const standbys: string[] = [];
    while (untried.size > 0) {
      const all = [...untried];
      const master = all.find((one) => one === this.preferred) ?? (all[0] as string);
      untried.delete(master);
      const result = await this.follow(master, false);
      if (result === "served") return true;
      if (result === "standby") standbys.push(master);
    }
    for (const master of standbys) if ((await this.follow(master, true)) === "served") return true;
    return false;
  }

  private async follow(master: string, takesStandby: boolean): Promise<"served" | "standby" | undefined> {
    const { machine, topic, received } = this;
    const { address, masters, clock } = machine;
    let result: "served" | "standby" | undefined;
    // A master that falls silent is tried last.
    this.preferred = masters[(masters.indexOf(master) + 1) % masters.length];
    // Polling may replace a table at any time, and changes would not fit it then.
    const has = this.isPolling ? {} : { ...received.hashes };
    await callLauncher(
      { ...machine, paths: pathsOf("", machine.root) },
      {
        master,
        topic,
        first: { hello: { address, has, takesStandby } },
        message: ({ version, changes = [], elsewhere, counted, asksSamples, drain }, reply) => {
          if (drain) this.reporters.drains?.watch(drain, () => reply({ drained: drain.id }));
          if (counted) void this.reporters.count?.(counted).then((requests) => reply({ requests }));
          if (asksSamples) void this.reporters.samples?.().then((samples) => reply({ samples }));
          this.heardAt = clock.elapsed();
          if (elsewhere) [this.preferred, result] = [elsewhere, result ?? "standby"];
          if (version === undefined) return;
          result = "served";
          this.report(`following the launcher of ${master}`);
          received.take(changes);
          this.applier.take(received.tables, () => reply({ applied: version }));
        },
      },
    );
    return result;
  }

  /** Lets the followers ask Mesos until a launcher answers. */
  private async poll(): Promise<void> {
    const { machine, received, applier, heardAt } = this;
    this.isPolling = true;
    this.report("no launcher serves a feed, as in a cluster without tasks; asking the Mesos masters instead");
    while (this.heardAt === heardAt) {
      for (const follower of applier.followers) {
        const tables = await follower
          .withoutFeed?.(received.tables)
          .catch((error: Error) => this.report(error.message));
        if (this.heardAt !== heardAt) break;
        if (!tables || tables === received.tables) continue;
        received.replace(tables);
        applier.take(tables);
      }
      await machine.clock.sleep(PAUSE.longSec);
    }
    this.isPolling = false;
  }

  private report(line: string): void {
    if (line !== this.lastLine) this.machine.log(line);
    this.lastLine = line;
  }
}
