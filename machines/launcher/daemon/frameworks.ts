import { subscribeCall } from "../../runtime/model/framework-info";
import { parseTaskId } from "../../runtime/model/ids";
import { isLive, type StatusV1 } from "../../runtime/model/mesos-json";
import { isSettled, type Leader } from "../../runtime/model/view";
import type { Host, Subscription } from "../../runtime/system/ports";
import { failoverAction } from "./failover-rules";
import type { Update } from "./controller";
import type { Watcher } from "./watcher";

/** Limit of subscriptions that wait for a response. With TLS, a thousand at once would all time out. */
const PENDING_MOST = 25;

/** Times are by `Clock.elapsed`. */
interface Connection {
  readonly subscription: Subscription;
  readonly leader: Leader;
  subscribedAt?: number;
  heardAt: number;
  /** When a view first showed that its task has ended, counted again after each update. -Infinity after the last update. */
  endedAt?: number;
}

export interface FrameworkListener {
  update(update: Update): void;
  wake(): void;
}

/** Has a connection for each framework, acknowledges the updates of its task, and ends it when that task has ended. */
export class Frameworks {
  private readonly connections = new Map<string, Connection>();
  private readonly lostAt = new Map<string, number>();
  private aloneSince = new Map<string, number>();
  /** Frameworks that are being torn down, and when Mesos has answered. */
  private readonly ending = new Map<string, number>();
  private pending = 0;

  constructor(
    private readonly host: Host,
    private readonly watcher: Watcher,
    private readonly to: FrameworkListener,
  ) {}

  public reconcile(leads: boolean, hasLeftovers: boolean, owns: (name: string) => boolean): void {
    const { view, requestedAt } = this.watcher;
    const { clock, periods } = this.host;
    this.dropDead(view.leader);
    if (view.leader === undefined) return;
    const knowsAll = isSettled(view, clock.now(), periods);
    const listed = new Set(view.tasks.map((task) => task.framework));
    const alone = view.frameworks.filter((framework) => !framework.isConnected);
    this.aloneSince = new Map(alone.map(({ id }) => [id, this.aloneSince.get(id) ?? requestedAt]));
    for (const framework of view.frameworks) {
      const { id, service } = framework;
      const connection = this.connections.get(id);
      if (connection !== undefined && framework.hasLiveTask) continue;
      if (connection?.subscribedAt !== undefined && listed.has(id)) connection.endedAt ??= clock.elapsed();
      const facts = {
        leads,
        hasLeftovers,
        isSettled: knowsAll,
        isOwn: service !== undefined && owns(service),
        isListed: listed.has(id),
        waitedSec: connection && requestedAt - (connection.endedAt ?? requestedAt),
        lostSec: requestedAt - (this.lostAt.get(id) ?? -Infinity),
        aloneSec: this.aloneSec(id),
      };
      const action = failoverAction(framework, facts, periods);
      if (action === "end") this.end(id, view.leader);
      if (action === "take" && this.pending < PENDING_MOST) this.take(id, view.leader, framework.isMoving);
    }
    for (const [id, at] of this.lostAt) if (requestedAt - at > periods.TICK_SEC) this.lostAt.delete(id);
    for (const [id, at] of this.ending) if (requestedAt > at) this.ending.delete(id);
  }

  /** For how long a framework had been without a connection at the last pass. */
  public aloneSec(framework: string): number {
    const { requestedAt } = this.watcher;
    return requestedAt - (this.aloneSince.get(framework) ?? requestedAt);
  }

  /** Subscribes to a framework and replaces its current subscriber, unless that is this launcher. */
  public take(framework: string, leader: Leader, isMoving = false): void {
    if (this.connections.has(framework) || this.ending.has(framework)) return;
    const { clock, files, mesos, paths } = this.host;
    const hasPrincipal = files.exists(`${paths.secrets}/launcher-secret`);
    const subscription = mesos.subscribe(
      leader.endpoint,
      subscribeCall({ framework, hasPrincipal, isMoving }),
      {
        event: ({ type, update }) => {
          if (this.connections.get(framework) !== connection) return;
          connection.heardAt = clock.elapsed();
          if (type === "SUBSCRIBED" && connection.subscribedAt === undefined) this.confirm(connection);
          if (type === "ERROR") this.drop(framework, connection);
          if (update !== undefined) void this.receive(framework, connection, update.status);
        },
        closed: () => this.drop(framework, connection),
      },
    );
    const connection: Connection = { subscription, leader, heardAt: clock.elapsed() };
    this.connections.set(framework, connection);
    this.pending++;
  }

  /** Tears a framework down, and returns false if that has begun already. If Mesos does not answer, a call after the next view retries. */
  public end(framework: string, leader: Leader): boolean {
    if (this.ending.has(framework)) return false;
    this.ending.set(framework, Infinity);
    void this.host.mesos.tearDown(leader.endpoint, framework).then((isDone) => {
      this.ending.set(framework, this.host.clock.elapsed());
      if (isDone) void this.watcher.refresh();
    });
    return true;
  }

  private confirm(connection: Connection): void {
    connection.subscribedAt = connection.heardAt;
    this.pending--;
    this.to.wake();
  }

  private async receive(framework: string, connection: Connection, status: StatusV1): Promise<void> {
    const { agent_id, task_id, uuid, state, reason, message, healthy } = status;
    connection.endedAt = isLive(state) ? undefined : -Infinity;
    const id = parseTaskId(task_id.value);
    const limits = status.limitation?.resources?.map(({ name, scalar }) => `${name}:${scalar?.value}`);
    if (id)
      this.to.update({
        ...id,
        framework,
        agent: agent_id?.value,
        state,
        reason,
        message,
        healthy,
        limitation: limits?.join("; "),
      });
    if (uuid !== undefined) {
      const acknowledge = { agent_id, task_id, uuid };
      const { subscription } = connection;
      await subscription.call({ type: "ACKNOWLEDGE", framework_id: { value: framework }, acknowledge });
    }
    // If only the master has declared the task ended, it comes back with its agent. This process may also have been paused since.
    if (isLive(state) || uuid === undefined) void this.watcher.refresh();
    else this.end(framework, connection.leader);
  }

  /** A leader that is paused or cut off closes no connection. */
  private dropDead(leader: Leader | undefined): void {
    const { clock, periods } = this.host;
    const now = clock.elapsed();
    for (const [framework, connection] of this.connections) {
      const timeoutSec = connection.subscribedAt === undefined ? periods.ANSWER_SEC : periods.SILENT_SEC;
      const isDeposed = leader !== undefined && leader.id !== connection.leader.id;
      if (isDeposed || now - connection.heardAt > timeoutSec) this.drop(framework, connection);
    }
  }

  private drop(framework: string, connection: Connection): void {
    if (this.connections.get(framework) !== connection) return;
    connection.subscription.close();
    this.connections.delete(framework);
    this.lostAt.set(framework, this.host.clock.elapsed());
    // The framework was torn down or taken over, or the leader is gone. After a refusal, there is no hurry.
    if (connection.subscribedAt === undefined) this.pending--;
    else void this.watcher.refresh();
  }
}
