import type { TaskId } from "../../runtime/model/ids";
import type { Launcher, Update } from "../daemon/controller";
import type { Follower } from "./follower";
import type { Job } from "./job-files";
import type { JobStore } from "./job-store";
import { dueNow } from "./plan";
import type { Planner } from "./planner";
import { oneLine, runId } from "./runs";
import { refused, type Start, startRun } from "./start-run";

/** The reason of a `TASK_LOST` for a task whose offer was withdrawn before it was submitted, as when the drain of its agent begins. */
const OFFER_WITHDRAWN = "REASON_INVALID_OFFERS";

/** Whether Mesos has refused the task before its command began. */
export function isRefusal({ state, reason }: Update): boolean {
  return state === "TASK_ERROR" || reason === OFFER_WITHDRAWN;
}

/** Starts runs, one of a job at a time, and records the result of each start. */
export class Starter {
  private readonly starting = new Set<string>();
  /** When a start of a job last ended without a run, by `Clock.elapsed`. */
  private readonly failedAt = new Map<string, number>();

  constructor(
    private readonly launcher: Launcher,
    private readonly store: JobStore,
    private readonly planner: Planner,
  ) {}

  /**
   * Whether no earlier start blocks this one. A `mesos-execute` may submit its run just as it is killed, so the leader must have been
   * asked a while after the last one ended.
   *
   * @param leadsSince when the last `mesos-execute` of earlier processes ended
   */
  public isReady({ name, refusal }: Job, { heardAt }: Follower, leadsSince: number): boolean {
    const { AGAIN_SEC, GAP_SEC } = this.launcher.host.periods;
    if (this.starting.has(name)) return false;
    if (refusal !== undefined && Math.abs(this.planner.now() - refusal.at) < AGAIN_SEC) return false;
    return heardAt >= Math.max(leadsSince, this.failedAt.get(name) ?? leadsSince) + GAP_SEC;
  }

  /** @param mayStart whether this host still leads by the same census */
  public async start(job: Job, task: TaskId, { leader }: Follower, mayStart: () => boolean): Promise<void> {
    const { launcher, store, planner } = this;
    const { host } = launcher;
    this.starting.add(job.name);
    const start = { task, leader, ...this.startOptions(job, task, mayStart) };
    const outcome = await startRun(launcher, start).catch((error: Error) => refused(error.message));
    this.starting.delete(job.name);
    if (outcome.kind !== "submitted") {
      this.failedAt.set(job.name, host.clock.elapsed());
      if (outcome.kind === "cancelled") return;
      host.log(`${task.id} does not start: ${outcome.why}`);
      if (outcome.why !== job.refusal?.why) launcher.hinder(task, outcome.why);
      return store.setRefusal(job.name, outcome.why);
    }
    const { hash, agent, framework } = outcome;
    this.failedAt.delete(job.name);
    store.learn([
      { task, state: "TASK_STAGING", began: planner.now(), ended: 0, hash, agent, framework, message: "" },
    ]);
    store.setRefusal(job.name, undefined);
    // `remove-job` may have looked for runs before Mesos had this one.
    if (store.get(job.name) === undefined) await host.mesos.tearDown(leader.endpoint, framework);
  }

  /** Records a run that Mesos has refused. Neither the leader nor an agent ever lists it. */
  public noteRefusal(job: Job, { id, number, generation, reason, framework, message }: Update): void {
    const known = job.runs.find(({ task }) => task.id === id);
    // Another master has started the same run.
    if (known !== undefined && known.framework !== framework) return;
    const { began = this.planner.now(), hash = job.hash, agent = "-" } = known ?? {};
    const task = runId(job.name, number, generation);
    const state = reason === OFFER_WITHDRAWN ? "TASK_DROPPED" : "TASK_ERROR";
    this.store.learn([
      { task, state, began, ended: began, hash, agent, framework, message: oneLine(message) },
    ]);
  }

  /** Once its `mesos-execute` runs, only the removal of the job stops a run: Mesos may have it already, and would kill it. */
  private startOptions(
    { name, hash }: Job,
    task: TaskId,
    mayStart: () => boolean,
  ): Omit<Start, "task" | "leader"> {
    const { store, planner } = this;
    let isAtWork = false;
    return {
      line: () => (isAtWork = true),
      isStillWanted() {
        const job = store.read(name);
        if (job === undefined || isAtWork) return job !== undefined;
        return (
          mayStart() && job.hash === hash && dueNow(planner.plan(job), planner.now())?.task.id === task.id
        );
      },
    };
  }
}
