import { volumeResources } from "../../runtime/model/definition";
import type { Agent, Task } from "../../runtime/model/view";
import type { Context } from "../commands/command";
import type { Launcher } from "../daemon/controller";
import { moveAside } from "../drains/move-aside";
import { readAmendment } from "../model/amendment";
import { hasCompleted, type Installed, inUse, needsOf } from "../model/declared";
import { readPolicy } from "../protection/policies";
import { type Demand, withoutReserved, reservedFor, nextToMove } from "./capacity-rules";

type Movable = Installed & { readonly task: Task };

const hasHome = ({ resources }: Installed): boolean => volumeResources(resources).length > 0;

/**
 * Reserves capacity for the services with volumes, by capacity-rules.ts. `mesos-execute` takes any offer, so a task that fits elsewhere
 * may still take it. That task is then moved, if its amendment allows that.
 */
export class VolumeCapacity {
  private absent: readonly Demand[] = [];
  /** Since when each replica has lacked capacity, by `Clock.elapsed`. */
  private crampedSince = new Map<string, number>();
  private isBusy = false;

  constructor(
    private readonly launcher: Launcher,
    private readonly context: Context,
  ) {}

  /** Finds the replicas that need reserved capacity. Call it in each pass, before the other methods. */
  public survey(): void {
    const { view, services, leads } = this.launcher;
    const running = new Set(view.tasks.filter(({ isLive }) => isLive).map(({ replica }) => replica));
    this.absent = (leads ? [...services.values()] : [])
      .filter(({ installed }) => installed.some(({ hasVolumes }) => hasVolumes))
      .flatMap(({ name }) => this.wantedOf(name))
      .filter((one) => hasHome(one) && !running.has(one.replica) && !hasCompleted(one))
      .map((one) => this.demandOf(one));
  }

  /**
   * The replica for which a task must leave the capacity free.
   *
   * @param pending lists the tasks that are being started
   */
  public reservedFor(task: Installed, pending: () => Installed[]): string | undefined {
    if (this.absent.length === 0 || hasHome(task)) return undefined;
    const others = pending().filter((one) => !hasHome(one));
    return reservedFor(task, this.launcher.view.agents, this.absent, others);
  }

  /** Moves one task at a time out of the way of these, which would start now if they had capacity. */
  public preemptFor(cramped: readonly Installed[]): void {
    const { clock, periods, files, paths } = this.context;
    const { agents } = this.launcher.view;
    const [now, own] = [clock.elapsed(), cramped.filter(hasHome)];
    this.crampedSince = new Map(own.map(({ id }) => [id, this.crampedSince.get(id) ?? now]));
    for (const one of own) {
      if (this.isBusy || now - (this.crampedSince.get(one.id) ?? now) < periods.OFFER_SEC) continue;
      // A drain needs the free capacity itself. And an interrupted move is undone only on clusters that we have set up.
      if (agents.some((agent) => agent.isReachable && !agent.isActive) || !files.exists(paths.facts)) return;
      const volumes = volumeResources(one.resources);
      const home = agents.find((agent) => agent.isActive && volumes.every((name) => name in agent.resources));
      const others = agents
        .filter((agent) => agent !== home)
        .map((agent) => withoutReserved(agent, this.absent));
      const next = home && nextToMove(this.demandOf(one), home, this.movableOn(home), others);
      if (next !== undefined) void this.move(next.task, one);
    }
  }

  private async move(task: Task, cramped: Installed): Promise<void> {
    const { context } = this;
    this.isBusy = true;
    const why = `${cramped.replica} needs its capacity on the agent with its volumes`;
    context.log(`${task.id}: moving to another agent: ${why}`);
    const mayBeBlocked = this.mayNeed(task.service, cramped.service);
    const hasMoved = await moveAside(context, task, why, mayBeBlocked).catch((error: Error) =>
      context.log(error.message),
    );
    if (!hasMoved) {
      context.log(`${task.id}: it could not be moved, and stays`);
      await context.clock.sleep(context.periods.MOVE_SEC);
    }
    this.isBusy = false;
  }

  /** Whether a service may connect to another, also through those that it links to. */
  private mayNeed(name: string, other: string): boolean {
    const target = readPolicy(this.context, other);
    if (target?.mode !== "enforce") return true;
    const reached = new Set([name]);
    for (const one of reached) {
      const { mode, links = [], networks = [] } = readPolicy(this.context, one) ?? {};
      if (mode !== "enforce" || networks.some((network) => target.networks?.includes(network))) return true;
      for (const { to } of links) reached.add(to);
    }
    return reached.has(other);
  }

  /** The unhealthy ones first. A task without `mayMove` may be a database with its data in the container, so it stays. So does one that may be migrating. */
  private movableOn(agent: Agent): Movable[] {
    return this.launcher.view.tasks
      .filter((task) => task.isLive && task.agent === agent.id && task.hostPorts === undefined)
      .filter(({ closedPort }) => closedPort === undefined)
      .filter(({ service }) => readAmendment(this.context, service)?.mayMove)
      .sort((a, b) => Number(a.isHealthy) - Number(b.isHealthy))
      .flatMap((task) => {
        const own = this.wantedOf(task.service).find(({ replica }) => replica === task.replica);
        return own?.hash !== task.hash || own.stopsFirst || hasHome(own) ? [] : [{ ...own, task }];
      });
  }

  /** The definitions of a service that this host should run, and can start. */
  private wantedOf(name: string): Installed[] {
    const service = this.launcher.services.get(name);
    if (service === undefined) return [];
    const { isStopped, damaged, installed, wanted } = inUse(service);
    const ids = new Set(wanted.map(({ id }) => id));
    return isStopped || damaged.length > 0 ? [] : installed.filter(({ id }) => ids.has(id));
  }

  private demandOf(task: Installed): Demand {
    return { replica: task.replica, resources: needsOf(this.context, task) };
  }
}
