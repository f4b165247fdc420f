import { labelOf, valueIn } from "../../../machines/runtime/model/definition";
import { isLive } from "../../../machines/runtime/model/mesos-json";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";
import type { Cluster } from "./mesos/cluster";
import { MesosExecute } from "./mesos/mesos-execute";
import type { Listed, Task, Witness } from "./mesos/task";
import { type JobSpec, REMOVABLE, RENAMED, type ServiceSpec, SHARED, CONCURRENT_LABEL } from "./workload";
import type { World } from "./world/world";

/** Mesos has no teardown on a condition, so a launcher can end a task of whose recovery the leader has learnt only so many seconds ago. */
const NEWS_SEC = 3;

/** Judges the launchers by what really happens. Each rule is checked at the events that can break it, so it holds after every step. */
export class Judge implements Witness {
  /** What the last deploy of each service has declared. */
  public readonly services = new Map<string, ServiceSpec>();
  public readonly jobs = new Map<string, JobSpec>();
  /** The time of the last run that was asked of each job. */
  public readonly asked = new Map<string, number>();
  /** Set while only launchers and masters fail, which must neither end nor start a replica. */
  public expectsCalm = false;
  public readonly tasks: Task[] = [];
  /** The fewest replicas that a deploy has declared of each service. A master that has missed a deploy may end the others. */
  private readonly fewest = new Map<string, number>();
  /** Replicas whose last serving task a launcher has ended. */
  private readonly takenAway = new Map<string, Task>();
  /** For each task, the others of its replica that have served beside it, and that no launcher has ended. */
  private readonly standIns = new Map<Task, Set<Task>>();
  /** Runs that have ended with their `mesos-execute`. */
  private readonly cutShort = new Set<Task>();

  constructor(private readonly world: World) {}

  public declare(spec: ServiceSpec): void {
    this.services.set(spec.name, spec);
    if (spec.name !== REMOVABLE && !RENAMED.includes(spec.name))
      this.fewest.set(spec.name, Math.min(spec.replicas, this.fewest.get(spec.name) ?? Infinity));
  }

  /** A service is scaled by hand, until its next deploy. */
  public allowFewer(name: string, replicas: number): void {
    this.fewest.set(name, Math.min(replicas, this.fewest.get(name) ?? 0));
  }

  public undeclare(name: string): void {
    this.services.delete(name);
  }

  public launched(task: Task, lackingSec: number): void {
    this.tasks.push(task);
    // Launchers wait only so long for the agents of a new leader, as when that was frozen before they were back.
    if (lackingSec >= DEFAULT_PERIODS.SETTLE_SEC) this.expectsCalm = false;
    if (this.expectsCalm && this.services.has(task.id.service))
      this.world.fail(`needless start: ${task} is launched, though only launchers and masters have failed`);
  }

  public begins(task: Task): void {
    const writer = this.tasks.find(
      (other) =>
        other.hasProcesses &&
        other.volumes.some((one) => task.volumes.includes(one) && !mayShare(task, other, one)),
    );
    if (writer !== undefined) this.world.fail(`two writers: ${task} begins while ${writer} has its volume`);
    if (task.isRun) this.judgeRun(task);
  }

  public serves(task: Task): void {
    this.takenAway.delete(task.id.replica);
    const standIns = this.standIns.get(task) ?? new Set();
    this.standIns.set(task, standIns);
    for (const other of this.tasks) {
      if (
        other === task ||
        !other.serves ||
        other.id.replica !== task.id.replica ||
        !this.standIns.has(other)
      )
        continue;
      standIns.add(other);
      this.standIns.get(other)?.add(task);
    }
  }

  public removes(listed: Listed, cause: "teardown" | "disconnection"): void {
    const { task } = listed;
    // Until a launcher has taken it over, a task depends on its `mesos-execute`.
    if (cause === "disconnection" && !task.wasHeld) this.cutShort.add(task);
    else if (cause === "disconnection") this.world.fail(`needless end: ${task} ends with a connection`);
    else if (this.expectsCalm && task.hasProcesses && !task.id.isFill)
      this.world.fail(`needless end: ${task} is torn down, though only launchers and masters have failed`);
    else if (!task.isRun && !task.id.isFill) this.judgeUpdate(listed);
    for (const others of this.standIns.values()) others.delete(task);
    this.standIns.delete(task);
  }

  /** What is not yet as it must be once the faults have ended. */
  public lacks(cluster: Cluster): string | undefined {
    return this.lackOfReplicas() ?? this.lackOfRuns() ?? leftOver(cluster);
  }

  /**
   * No launcher can know of a run that another one has started if its agent has forgotten it or was given up, and the leader that knew it is
   * gone.
   */
  private judgeRun(task: Task): void {
    const { service, generation, id } = task.id;
    const earlier = this.tasks.filter(
      (other) =>
        other.isRun &&
        other.hasBegun &&
        other.id.service === service &&
        (!other.isUntraceable || other.launcher === task.launcher),
    );
    // If all updates of such a try were lost too, it looks like one that never reached its agent, and rightly gets another.
    const counts = (other: Task): boolean => !other.isUntraceable || other.wasReported || other.id.id === id;
    const tries = earlier.filter((other) => other.id.generation === generation && counts(other));
    const isTooMany = tries.length >= (this.jobs.get(service)?.tries ?? 1);
    const repeated = tries.find((other) => isTooMany || other.id.id === id);
    const running = earlier.find((other) => other.hasProcesses);
    if (repeated !== undefined) this.world.fail(`run twice: ${task} repeats ${repeated}`);
    else if (running !== undefined) this.world.fail(`run twice: ${task} begins while ${running} runs`);
  }

  /** An update may take one replica away if the service stops first, and none otherwise. A stand-in that has failed is not its fault. */
  private judgeUpdate({ task, state, statuses, changedAt, isSilent }: Listed): void {
    const stopsFirst = labelOf(task.info, "update") === "STOP_FIRST";
    // Nobody can tell an agent that restarts from one that is lost, whose replica should be updated first.
    if (stopsFirst && isSilent) return;
    if (this.world.time - changedAt < NEWS_SEC) return;
    const { service, replica, number } = task.id;
    const isKnownToServe =
      state === "TASK_RUNNING" && (!task.info.health_check || statuses.at(-1)?.healthy === true);
    if (!task.serves || !isKnownToServe || number > (this.fewest.get(service) ?? 0)) return;
    if (this.standIns.get(task)?.size !== 0) return;
    this.takenAway.set(replica, task);
    const taken = [...this.takenAway.values()].filter(
      ({ id }) =>
        id.service === service &&
        id.number <= (this.fewest.get(service) ?? 0) &&
        this.finished(id.replica).length === 0 &&
        !this.seemsToServe(id.replica),
    );
    if (taken.length > (stopsFirst ? 1 : 0))
      this.world.fail(`too many taken away: nothing serves instead of ${taken.join(" and ")}`);
  }

  /** Without a health check, no launcher can tell a running task that is about to exit with 0 from one that serves. */
  private seemsToServe(replica: string): boolean {
    return this.tasks.some(
      ({ id, version, info, hasProcesses }) =>
        id.replica === replica &&
        version.startsWith("ending") &&
        hasProcesses &&
        !info.health_check &&
        !id.isFill,
    );
  }

  /** The versions of a replica that have exited with 0 by themselves. That excuses a replica that does not run. */
  private finished(replica: string): string[] {
    return this.tasks
      .filter(({ id, hasFinished }) => hasFinished && id.replica === replica && !id.isFill)
      .map(({ version }) => version);
  }

  private lackOfReplicas(): string | undefined {
    const running = this.tasks.filter(({ hasProcesses, id }) => hasProcesses && !this.jobs.has(id.service));
    const surplus = running.find(({ id, version }) => {
      const spec = this.services.get(id.service);
      return spec === undefined || id.number > spec.replicas || id.isFill || version !== spec.version;
    });
    if (surplus !== undefined) return `${surplus} runs, and is not declared`;
    for (const { name, replicas, version, mayComplete } of this.services.values()) {
      for (let number = 1; number <= replicas; number++) {
        const own = running.filter(({ id }) => id.service === name && id.number === number);
        if (own.length === 0 && mayComplete && this.finished(`${name}-${number}`).includes(version)) continue;
        if (own.length !== 1) return `${name}-${number} runs ${own.length} times`;
        if (!own[0]?.serves) return `${own[0]} does not serve`;
      }
    }
    return undefined;
  }

  /** One run makes up for all that were asked before. One whose fate is unknown, or that was killed, has used up its try. */
  private lackOfRuns(): string | undefined {
    for (const [job, time] of this.asked) {
      const counts = (task: Task): boolean => task.hasBegun || task.isUntraceable || this.cutShort.has(task);
      const runs = this.tasks.filter(({ isRun, id }) => isRun && id.service === job && id.generation >= time);
      if (!runs.some(counts)) return `the run of ${job} that was asked for at ${time} has not happened`;
    }
    return undefined;
  }
}

/** Different services and jobs share that one volume, unless one replaces the other. Replicas do only if they are declared so. */
function mayShare(task: Task, other: Task, volume: string): boolean {
  if (volume !== SHARED) return false;
  // It writes only to an empty volume, under a lock.
  if (task.id.isFill || other.id.isFill) return true;
  const names = [task.id.service, other.id.service];
  if (names[0] === names[1]) return valueIn(task.info.labels.labels, CONCURRENT_LABEL) === SHARED;
  return !names.every((name) => RENAMED.includes(name));
}

function leftOver({ elected, machines, agents, tasks, isWhole }: Cluster): string | undefined {
  if (elected === undefined || !isWhole) return "Mesos has not recovered";
  for (const { id, tasks: listed, process = -1 } of elected.state.frameworks) {
    const task = tasks.get(id);
    if (!listed.some(({ state }) => isLive(state)) || !task?.hasProcesses)
      return `${id} is left without a running task`;
    if (!task.wasHeld || !elected.streams[process]?.client.isAlive) return `no launcher holds ${task}`;
  }
  for (const { name, processes } of machines)
    for (const process of processes)
      if (process instanceof MesosExecute)
        return `mesos-execute ${process.args.join(" ")} is left on ${name}`;
  for (const { executors } of agents)
    for (const { task } of executors.values())
      if (!elected.framework(task.framework)) return `${task} is left on its agent`;
  return undefined;
}
