/** Serves the feed that agents follow. They prefer the leader's launcher, which is the first to learn of a change. */
import {
  type FeedResponse,
  encode,
  type Question,
  secretOf,
  type Topic,
  type Wait,
} from "../../runtime/feed/messages";
import { REPLICAS } from "../../runtime/feed/route-tables";
import { hostOf } from "../../runtime/model/mesos-json";
import type { Agent, View } from "../../runtime/model/view";
import type { Launcher, Controller } from "../daemon/controller";
import { leads } from "../model/declared";
import { hasFormat } from "../model/format";
import { RoleIssuer } from "../roles/issuer";
import { routersAmong } from "../routes/router";
import { Broadcast, type Subscriber } from "./broadcast";
import { Departures } from "./departures";
import { type FeedHandlers, FeedServer } from "./server";

/** After this many seconds, a standby has its agents try the leader again. */
const STANDBY_SEC = 3;
/** A view that is older than `VIEW_SEC` by this much is not served: the process or the leader hangs. */
const LATE_SEC = 5;
/** How long a response waits for the routers, and how often it checks, in seconds. */
const ROUTERS = { limitSec: 1, pauseSec: 0.02 };

export class Feed implements Controller, FeedHandlers {
  public readonly topics: Readonly<Record<Topic, Broadcast>>;
  public readonly departures: Departures;
  private readonly issuer: RoleIssuer;
  private server?: FeedServer;
  /** The last view with a leader, and when it came, by `Clock.elapsed`. */
  private last?: { readonly view: View; readonly at: number; readonly leads: boolean };

  constructor(private readonly launcher: Pick<Launcher, "host" | "view" | "state" | "wake" | "refresh">) {
    const { host } = launcher;
    const topicOf = (select: (agents: Agent[]) => Agent[]): Broadcast =>
      new Broadcast(
        host,
        () =>
          select(launcher.view.agents.filter((one) => one.isReachable)).map((one) => hostOf(one.endpoint)),
        () => launcher.wake(),
      );
    this.topics = {
      network: topicOf((agents) => agents.filter(hasFormat)),
      routes: topicOf((agents) => routersAmong(host, agents)),
    };
    this.departures = new Departures(launcher, this.topics);
    this.issuer = new RoleIssuer(launcher);
  }

  /** Sends the changes, so it must run after the controllers that set tables. */
  public reconcile(): undefined {
    const { host, view } = this.launcher;
    // A cluster that this library has not set up has no secret, and no agent that follows.
    if (this.server === undefined && secretOf(host, "network")) this.server = new FeedServer(host, this);
    if (this.server === undefined) return;
    if (view.leader !== undefined && view !== this.last?.view)
      this.last = { view, at: host.clock.elapsed(), leads: leads(host, view) };
    const { role } = this;
    this.departures.expire(role === "standby");
    for (const topic of Object.values(this.topics)) {
      if (role !== "leader") for (const one of topic.subscribers.values()) this.review(topic, one);
      if (topic.isWanted) topic.flush();
      else if (role === "leader") this.launcher.wake();
      topic.isWanted = role === "leader" || topic.subscribers.size > 0;
    }
  }

  public subscribed(topic: Broadcast, subscriber: Subscriber): void {
    if (!this.review(topic, subscriber)) return;
    topic.isWanted = true;
    this.launcher.wake();
  }

  public async respond(question: Question, caller: string): Promise<FeedResponse | undefined> {
    if (question.role !== undefined) return { role: await this.issuer.respond(question.role, caller) };
    const { leaving = [], staying = [], awaitsRouters } = question;
    const { view } = this.launcher;
    if (this.role !== "leader") return undefined;
    if (awaitsRouters) return { confirmed: await this.confirmedRouters() };
    this.departures.cancel(staying);
    const known = new Map(view.tasks.map((task) => [task.framework, task]));
    const { departures } = this;
    for (const task of leaving.flatMap((framework) => known.get(framework) ?? [])) departures.begin(task);
    const waitOf = (framework: string): Wait => {
      const task = known.get(framework);
      // This process may have ended the task since the last request.
      return task
        ? departures.waitOf(task)
        : { seconds: 0, coversRouters: departures.hasLeftRouters(framework) };
    };
    return { waits: leaving.map(waitOf) };
  }

  /** One response of the leader may get lost without sending all agents away. */
  private get role(): "leader" | "standby" | undefined {
    const { clock, periods } = this.launcher.host;
    if (this.last === undefined || clock.elapsed() - this.last.at > periods.VIEW_SEC + LATE_SEC)
      return undefined;
    return this.last.leads ? "leader" : "standby";
  }

  /** Sends an agent away unless this launcher should serve it, and returns whether it stays. */
  private review({ subscribers }: Broadcast, { address, channel, since, takesStandby }: Subscriber): boolean {
    const { host, view } = this.launcher;
    const isGuest = takesStandby && view.leader !== undefined && host.clock.elapsed() - since < STANDBY_SEC;
    if (this.role === "leader" || (this.role === "standby" && isGuest)) return true;
    channel.send(encode({ elsewhere: view.leader?.address ?? "" }));
    channel.close();
    subscribers.delete(address);
    return false;
  }

  private async confirmedRouters(): Promise<string[]> {
    const { routes } = this.topics;
    const { clock } = this.launcher.host;
    if (routes.subscribers.size === 0) return [];
    // Each view triggers a pass, which sends it.
    await this.launcher.refresh();
    if (!routes.has(REPLICAS)) return [];
    const { version, sentAt, awaited } = routes.awaitConfirmation();
    while (awaited.size > 0 && clock.elapsed() - sentAt < ROUTERS.limitSec)
      await clock.sleep(ROUTERS.pauseSec);
    return [...routes.subscribers.values()]
      .filter(({ applied = -1 }) => applied >= version)
      .map((one) => one.address);
  }
}
