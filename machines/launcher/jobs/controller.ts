/**
 * The controller of jobs: it starts their runs when they are due, and records them.
 *
 * Every master follows all runs. Only the leading one starts them, and only once the agents have reported what they run: see census.ts.
 */
import type { Leader, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { Launcher, Controller, PollIntervals, Update } from "../daemon/controller";
import { areJobsSuspended } from "../hand-over/files";
import { NO_LEADER } from "./census";
import { Follower } from "./follower";
import { type Job, jobNames, statusFiles } from "./job-files";
import { JobStore } from "./job-store";
import { ListedRuns } from "./listed-runs";
import { metricsText, type PlannedJob } from "./metrics";
import { dueNow } from "./plan";
import { Planner } from "./planner";
import { SharedRuns } from "./shared-runs";
import { isRefusal, Starter } from "./starter";

export class JobController implements Controller {
  public readonly shared: SharedRuns;
  private readonly host: Host;
  private readonly store: JobStore;
  private readonly planner: Planner;
  private readonly starter: Starter;
  private follower?: Follower;
  private listed?: ListedRuns;
  /** When this process was first allowed to start tasks. This and `lookedAt` are times of `Clock.elapsed`. */
  private leadsSince?: number;
  private lookedAt = -Infinity;
  /** The last view that was followed, and whether an update has come since the last look. */
  private followed?: View;
  private hasNews = false;
  private isLooking = false;
  private isQueryingCalendar = false;
  /** The texts of the files for commands and agents, by their paths. */
  private readonly published = new Map<string, string>();

  constructor(private readonly launcher: Launcher) {
    this.host = launcher.host;
    this.store = new JobStore(this.host);
    this.planner = new Planner(this.host);
    this.starter = new Starter(launcher, this.store, this.planner);
    this.shared = new SharedRuns(launcher, this.store);
  }

  public owns(name: string): boolean {
    return this.store.get(name) !== undefined;
  }

  public reload(name?: string): void {
    const names =
      name === undefined ? [...jobNames(this.host), ...this.store.all().map((job) => job.name)] : [name];
    const changed = [...new Set(names)].filter((one) => this.read(one));
    if (changed.length === 0) return;
    this.published.clear();
    if (this.store.all().length > 0) return;
    this.follower = this.listed = this.followed = undefined;
    // `remove-job` removes the file, unless it fails.
    const { metrics } = statusFiles(this.host);
    if (this.host.files.exists(metrics)) this.publish(metrics, metricsText([], this.host.address));
  }

  public update(update: Update): void {
    const job = this.store.get(update.service);
    if (job === undefined || update.isFill) return;
    // Any other end may be only the master's assumption. Its list of tasks shows who reported it.
    if (isRefusal(update)) this.starter.noteRefusal(job, update);
    else this.hasNews = true;
  }

  public reconcile(): PollIntervals | undefined {
    const follower = this.currentFollower();
    const jobs = this.store.all().map((job) => ({ job, plan: this.planner.plan(job) }));
    if (jobs.length === 0) return undefined;
    const { view } = this.launcher;
    const listed = this.listed?.view === view ? this.listed : (this.listed = new ListedRuns(view));
    this.queryCalendar(jobs);
    const query = this.shared.query();
    if (query !== undefined) this.inBackground(query);
    if (follower !== undefined) for (const planned of jobs) this.reconcileJob(planned, follower, listed);
    const lookSec = follower === undefined ? Infinity : this.look(follower, listed);
    const status = statusFiles(this.host);
    this.publish(status.waits, `${follower === undefined ? NO_LEADER : (follower.census.lacks ?? "")}\n`);
    this.publish(status.metrics, metricsText(jobs, this.host.address));
    const reconcileSec = Math.min(lookSec, ...jobs.map((planned) => this.secondsUntilDue(planned)));
    return reconcileSec === Infinity ? undefined : { reconcileSec };
  }

  /** Returns whether the name is or was that of a job. */
  private read(name: string): boolean {
    const isKnown = this.owns(name);
    if (this.store.read(name) === undefined) this.planner.forget(name);
    else if (!isKnown) {
      this.shared.noteNewJob();
      this.store.learn(this.follower?.census.runs().filter(({ task }) => task.service === name) ?? []);
    }
    return isKnown || this.owns(name);
  }

  /** The follower of the master that leads now, if there are jobs. Each has a census of its own. */
  private currentFollower(): Follower | undefined {
    const { leader } = this.launcher.view;
    // Until now, a `mesos-execute` of an earlier process may have submitted a run, which an earlier census lacks.
    if (this.launcher.leads && this.leadsSince === undefined) {
      this.leadsSince = this.host.clock.elapsed();
      this.follower = undefined;
    }
    if (leader === undefined || this.store.all().length === 0) return undefined;
    if (this.follower === undefined || !isSameTerm(this.follower.leader, leader)) {
      this.follower = new Follower(this.host, leader, this.store, this.planner);
      this.followed = undefined;
    }
    return this.follower;
  }

  /** Queries for one job at a time, because each query starts a process. */
  private queryCalendar(jobs: readonly PlannedJob[]): void {
    const job = this.isQueryingCalendar
      ? undefined
      : jobs.find((one) => this.planner.lacksResult(one.job))?.job;
    if (job === undefined) return;
    this.isQueryingCalendar = true;
    this.inBackground(this.planner.queryCalendar(job).finally(() => (this.isQueryingCalendar = false)));
  }

  /** Processes a new view or an update. If the last one was too recent, it returns the seconds to wait instead. */
  private look(follower: Follower, listed: ListedRuns): number {
    const { clock, periods } = this.host;
    const isNew = listed.view !== this.followed;
    if (this.isLooking || !(isNew || this.hasNews)) return Infinity;
    const waitSec = this.lookedAt + periods.JOBS_TICK_SEC - clock.elapsed();
    if (waitSec > 0) return Math.max(waitSec, 0.01);
    // The first run of this process needs such a response, and should not have to wait for it.
    const mustQuery = this.hasNews || follower.heardAt < (this.leadsSince ?? -Infinity) + periods.GAP_SEC;
    this.isLooking = true;
    this.hasNews = false;
    this.lookedAt = clock.elapsed();
    this.followed = listed.view;
    const work = isNew ? follower.follow(listed, mustQuery) : follower.queryLeader();
    this.inBackground(work.finally(() => (this.isLooking = false)));
    return Infinity;
  }

  private reconcileJob({ job, plan }: PlannedJob, follower: Follower, listed: ListedRuns): void {
    const { launcher, leadsSince } = this;
    if (!launcher.leads || leadsSince === undefined) return;
    const live = listed.of(job.name).filter(({ isLive }) => isLive);
    // Mesos would keep the framework of a run whose end it cannot see.
    for (const task of live)
      if (!listed.isWatched(task) && hasEnded(job, task.id)) launcher.end(task, "its run is over");
    const due = dueNow(plan, this.planner.now());
    if (due === undefined || live.length > 0 || follower.census.lacks !== undefined) return;
    if (!this.shared.isCurrent || !this.starter.isReady(job, follower, leadsSince)) return;
    const mayStart = (): boolean =>
      launcher.leads && this.currentFollower() === follower && !areJobsSuspended(this.host);
    this.inBackground(this.starter.start(job, due.task, follower, mayStart));
  }

  private secondsUntilDue({ job, plan: { running, due } }: PlannedJob): number {
    if (running !== undefined || due === undefined) return Infinity;
    const { clock, periods } = this.host;
    const at = Math.max(due.at, (job.refusal?.at ?? 0) + periods.AGAIN_SEC);
    const seconds = Math.ceil(at) - clock.now();
    return seconds > 0 ? Math.max(seconds, 0.01) : Infinity;
  }

  private publish(path: string, text: string): void {
    if (this.published.get(path) === text) return;
    this.host.files.makeFolder(statusFiles(this.host).folder, 0o755);
    this.host.files.write(path, text, 0o644);
    this.published.set(path, text);
  }

  private inBackground(work: Promise<unknown>): void {
    void work
      .catch((error: Error) => this.host.log(`jobs: ${error.message}`))
      .then(() => this.launcher.wake());
  }
}

function isSameTerm(one: Leader, other: Leader): boolean {
  return one.id === other.id && one.address === other.address && one.electedAt === other.electedAt;
}

function hasEnded({ runs }: Job, id: string): boolean {
  return runs.some(({ task, ended }) => task.id === id && ended !== 0);
}
