import type { Topic, Wait } from "../../runtime/feed/messages";
import { hostOf } from "../../runtime/model/mesos-json";
import type { Task } from "../../runtime/model/view";
import type { Launcher } from "../daemon/controller";
import type { Broadcast } from "./broadcast";

/** Takes tasks that are about to end out of the feed, and knows from the agents' reports when they may end. */
export class Departures {
  /** Since when each framework is left out, by `Clock.elapsed`. */
  private readonly leaving = new Map<string, number>();

  constructor(
    private readonly launcher: Pick<Launcher, "host" | "view" | "wake">,
    private readonly topics: Readonly<Record<Topic, Broadcast>>,
  ) {}

  /** Stops agents from sending new connections to a task, for at most `LEAVING_SEC`. */
  public begin({ framework }: Task): void {
    const isServed = Object.values(this.topics).some(({ served }) => served.has(framework));
    if (!isServed || this.leaving.has(framework)) return;
    this.leaving.set(framework, this.launcher.host.clock.elapsed());
    this.announce();
  }

  public cancel(frameworks: readonly string[]): void {
    if (frameworks.filter((one) => this.leaving.delete(one)).length > 0) this.announce();
  }

  /** A launcher that no longer leads forgets all, as the next one may let these tasks run. */
  public expire(isStandby: boolean): void {
    const { clock, periods } = this.launcher.host;
    const oldest = clock.elapsed() - periods.LEAVING_SEC;
    this.cancel([...this.leaving].filter(([, since]) => isStandby || since <= oldest).map(([one]) => one));
  }

  public waitOf(task: Task): Wait {
    const { network, routes } = this.topics;
    const { framework, route } = task;
    const drainSec = route?.drainSec ?? this.launcher.host.periods.REQUESTS_SEC;
    const left = routes.left.get(framework);
    // The time limit is for routers that follow the feed. The others have their own.
    const isFollowed = (one: string): boolean => routes.subscribers.has(one);
    const countsRouters =
      left === undefined
        ? routes.subscribers.size > 0
        : left.awaited.size === 0 || [...left.awaited].some(isFollowed);
    const forRouters = countsRouters ? this.secondsIn(routes, framework, drainSec) : 0;
    const forClients = this.secondsIn(network, framework, drainSec);
    // Without another replica behind the address, a wait makes the outage longer. So it never exceeds the routers' time limit.
    const isLast = forClients > 0 && !this.hasSubstitute(task);
    const forAddress = isLast ? Math.min(forClients, forRouters) : forClients;
    const awaitsRouters = forRouters > 0 && !this.isDrained("routes", task, forRouters);
    const awaitsAddress = forAddress > 0 && !this.isDrained("network", task, forAddress, isLast);
    return {
      seconds: Math.max(awaitsRouters ? forRouters : 0, awaitsAddress ? forAddress : 0),
      coversRouters: this.hasLeftRouters(framework),
    };
  }

  /** Whether all routers have confirmed that they no longer use a task. */
  public hasLeftRouters(framework: string): boolean {
    return this.topics.routes.left.get(framework)?.completedAt !== undefined;
  }

  /** Whether all agents of a topic have confirmed that the task gets no new connections, and the last open one has closed since. */
  private isDrained(topic: Topic, task: Task, seconds: number, onlyBusy = false): boolean {
    const { framework, address, container, route } = task;
    const left = this.topics[topic].left.get(framework);
    if (left?.completedAt === undefined || address === undefined) return false;
    const id = `${framework} ${topic} ${left.version} ${onlyBusy}`;
    const drain = { id, address, container, ports: route?.ports, onlyBusy, seconds };
    // The kernel forwards published ports, such as `tcp/5432`, so routers have no sockets for them.
    if (topic === "routes" && !route?.ports.includes("/")) return this.topics.routes.isDrained(drain);
    const agent = this.launcher.view.agents.find(({ id }) => id === task.agent);
    return agent !== undefined && this.topics.network.isDrained(drain, hostOf(agent.endpoint));
  }

  private hasSubstitute({ service, framework: own }: Task): boolean {
    // One that is not served yet takes over as soon as this one leaves.
    const serves = ({ framework, state }: Task): boolean =>
      framework !== own && state === "TASK_RUNNING" && !this.leaving.has(framework);
    return this.launcher.view.tasks.some((one) => one.service === service && serves(one));
  }

  private secondsIn({ served, left }: Broadcast, framework: string, drainSec: number): number {
    const { clock, periods } = this.launcher.host;
    const confirmation = left.get(framework);
    const since = served.has(framework) ? this.leaving.get(framework) : confirmation?.sentAt;
    if (since === undefined) return 0;
    const unusedAt = confirmation?.completedAt ?? since + periods.CONFIRM_SEC;
    return Math.max(unusedAt + drainSec - clock.elapsed(), 0);
  }

  private announce(): void {
    const leaving = new Set(this.leaving.keys());
    for (const topic of Object.values(this.topics)) topic.leaving = leaving;
    this.launcher.wake();
  }
}
