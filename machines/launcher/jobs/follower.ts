import type { Periods } from "../../runtime/model/periods";
import type { Leader, Task } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { queryAgents, Census } from "./census";
import type { Job } from "./job-files";
import type { JobStore } from "./job-store";
import type { ListedRuns } from "./listed-runs";
import { dueNow } from "./plan";
import type { Planner } from "./planner";
import { type Run, runsIn } from "./runs";

/** A run whose state only its agent knows. Its times are those of `Clock.elapsed`. */
interface UnconfirmedRun {
  /** When its state became unclear, or the agent was last asked. */
  since: number;
  /** Since when neither the leader nor the agent has listed the run. */
  missedSince?: number;
}

/** Keeps the records up to date while one master leads. */
export class Follower {
  public readonly census: Census;
  /** When the last request that the leader has answered was sent, by `Clock.elapsed`. */
  public heardAt = -Infinity;
  /** The runs in the view at that time, as a text that changes with them. */
  private heardOf?: string;
  private unconfirmed = new Map<string, UnconfirmedRun>();

  constructor(
    private readonly host: Host,
    public readonly leader: Leader,
    private readonly store: JobStore,
    private readonly planner: Planner,
  ) {
    this.census = new Census(host, leader);
  }

  /**
   * Updates the records to a new view. It asks the leader first, because that has a run before the agent does.
   *
   * @param mustQuery whether to query the leader even if the view shows no change
   */
  public async follow(listed: ListedRuns, mustQuery: boolean): Promise<void> {
    const jobs = this.store.all();
    const tasks = jobs.flatMap(({ name }) => listed.of(name));
    const text = tasks.map((task) => `${task.id} ${task.state} ${listed.isWatched(task)}`).join();
    // A short run of another master may be in no view.
    const isExpected = (job: Job): boolean =>
      this.isUnclear(job, listed) || dueNow(this.planner.plan(job), this.planner.now()) !== undefined;
    if ((mustQuery || text !== this.heardOf || jobs.some(isExpected)) && (await this.queryLeader()))
      this.heardOf = text;
    await this.census.advance(listed.view, (runs) => this.store.learn(runs));
    await this.followOnAgents(listed);
  }

  /** Returns whether it has answered. */
  public async queryLeader(): Promise<boolean> {
    const { clock, mesos } = this.host;
    const requestedAt = clock.elapsed();
    const tasks = await mesos.tasks();
    if (tasks === undefined) return false;
    this.store.learn(runsIn(tasks, "leader", clock.now()));
    this.heardAt = requestedAt;
    return true;
  }

  private isUnclear(job: Job, listed: ListedRuns): boolean {
    const { running, unsureUntil } = this.planner.plan(job);
    if (running === undefined) return this.planner.now() < unsureUntil;
    const task = taskOf(running, listed);
    return task === undefined || !listed.isWatched(task);
  }

  /** Asks the agents of unclear runs. The first view that lacks a run may be older than the run, so that is not enough. */
  private async followOnAgents(listed: ListedRuns): Promise<void> {
    const { clock, periods } = this.host;
    const now = clock.elapsed();
    const unclear = this.store
      .all()
      .filter((job) => this.isUnclear(job, listed))
      .flatMap((job) => job.runs.slice(0, 1))
      .map((run) => ({ run, times: this.unconfirmed.get(run.task.id) ?? { since: now } }));
    this.unconfirmed = new Map(unclear.map(({ run, times }) => [run.task.id, times]));
    const due = unclear.filter(({ times }) => now - times.since >= periods.VIEW_SEC / 2);
    if (due.length === 0) return;
    const ids = new Set(due.map(({ run }) => run.agent));
    const responses = await queryAgents(
      this.host,
      listed.view.agents.filter(({ id }) => ids.has(id)),
    );
    this.store.learn([...responses.values()].flat());
    for (const { run, times } of due) {
      const response = responses.get(run.agent);
      times.since = now;
      times.missedSince = mayLive(run, response, listed) ? undefined : (times.missedSince ?? now);
      if (now - (times.missedSince ?? now) >= periods.UNLISTED_SEC)
        this.conclude(run, response !== undefined);
    }
  }

  private conclude(run: Run, hasAgentResponded: boolean): void {
    const job = this.store.get(run.task.service);
    if (job === undefined || (!hasAgentResponded && run.ended !== 0)) return;
    const now = this.planner.now();
    const end = hasAgentResponded
      ? endOfForgotten(run, now - run.began - job.timeLimitSec, this.host.periods)
      : endOfLost(run);
    this.store.learn([{ ...run, ...end, ended: now }]);
  }
}

function taskOf({ task }: Run, listed: ListedRuns): Task | undefined {
  return listed.of(task.service).find(({ id }) => id === task.id);
}

/** Whether the agent still has the run, or does not answer while Mesos has not given it up. */
function mayLive(run: Run, response: readonly Run[] | undefined, listed: ListedRuns): boolean {
  const { agents, awaited } = listed.view;
  if (response === undefined)
    return [agents, awaited].some((list) => list.some(({ id }) => id === run.agent));
  const state = response.find(({ task }) => task.id === run.task.id)?.state;
  // A task whose framework was removed before it began stays in the agent's queue for ever, so it counts only while the leader lists it too.
  return state !== undefined && (state !== "TASK_STAGING" || taskOf(run, listed) !== undefined);
}

type End = Pick<Run, "state" | "message">;

/** @param overdueSec time since its time limit ran out */
function endOfForgotten({ state }: Run, overdueSec: number, periods: Periods): End {
  if (overdueSec > periods.PULL_SEC + periods.UNLISTED_SEC)
    return { state: "TASK_UNKNOWN", message: "no agent remembers how it ended" };
  if (state === "TASK_STAGING") return { state: "TASK_DROPPED", message: "it did not reach its agent" };
  return { state: "TASK_GONE", message: "its agent no longer has it" };
}

function endOfLost({ state }: Run): End {
  const isEarly = state === "TASK_STAGING" || state === "TASK_STARTING";
  return { state: isEarly ? "TASK_UNREACHABLE_EARLY" : "TASK_UNREACHABLE", message: "its agent was lost" };
}
