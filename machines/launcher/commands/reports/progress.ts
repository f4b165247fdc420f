/** Decides when a service counts as started. */
import type { ReplicaState } from "../../../protocol/requests/waits";
import type { Periods } from "../../../runtime/model/periods";
import { isSettled, type Task, type View } from "../../../runtime/model/view";
import type { Wanted } from "../../model/declared";

/** The state of a replica, with the text that follows its name. */
export interface Standing {
  readonly state: ReplicaState;
  readonly text: string;
}

const UNKNOWN: Standing = { state: "unknown", text: "is unknown, as no leading master answers" };

const STATES: Readonly<Record<string, ReplicaState>> = {
  TASK_STAGING: "staging",
  TASK_STARTING: "starting",
  TASK_RUNNING: "unhealthy",
  TASK_KILLING: "replacing",
};

/** The difference between the tasks of a service and the wanted ones. */
export interface Progress {
  /** The problems, by replica. */
  readonly lacks: ReadonlyMap<string, Standing>;
  /** Names the running tasks and the completed replicas; empty while any is missing. */
  readonly runs: string;
  /** When the last of them entered its state. */
  readonly since: number;
  /** When the last of them started. */
  readonly startedAt: number;
  /** Whether each wanted replica has a healthy task, or has completed. */
  readonly isNear: boolean;
  /** The tasks of replicas that are not wanted any more. */
  readonly surplus: readonly Task[];
}

/**
 * @param view has the tasks of this service only
 * @param completed the replicas whose wanted version has completed
 */
export function progressOf(
  wanted: readonly Wanted[],
  view: View,
  now: number,
  periods: Periods,
  completed: ReadonlySet<string> = new Set(),
): Progress {
  const { leader } = view;
  const lacks = new Map<string, Standing>();
  if (leader !== undefined && !isSettled(view, now, periods))
    lacks.set("the leading master", {
      state: "other",
      text: `lacks ${leader.lacking} ${leader.lacking === 1 ? "agent" : "agents"}, which may come back with tasks it does not know`,
    });
  const live = view.tasks.filter(({ isLive, isFill }) => isLive && !isFill);
  const tasksOf = Map.groupBy(live, ({ replica }) => replica);
  const healthy: Task[] = [];
  for (const { replica, hash } of wanted) {
    const tasks = tasksOf.get(replica) ?? [];
    tasksOf.delete(replica);
    if (completed.has(replica)) {
      const old = tasks.find((task) => task.hash !== hash);
      if (old !== undefined)
        lacks.set(replica, { state: "replacing", text: `has completed, but ${old.id} is still there` });
      continue;
    }
    const declared = tasks.filter((task) => task.hash === hash);
    const found = declared.find(({ isHealthy }) => isHealthy) ?? declared.pop();
    if (found?.isHealthy) healthy.push(found);
    const lack = leader === undefined ? UNKNOWN : lackOf(found, tasks);
    if (lack !== undefined) lacks.set(replica, lack);
  }
  for (const replica of tasksOf.keys())
    lacks.set(replica, { state: "other", text: "is still there, and not wanted" });
  return {
    lacks,
    runs:
      lacks.size > 0
        ? ""
        : [...healthy.map(({ framework, id, since }) => `${framework}/${id}/${since}`), ...completed].join(
            " ",
          ),
    since: healthy.reduce((last, { since }) => Math.max(last, since), 0),
    startedAt: healthy.reduce((last, { startedAt }) => Math.max(last, startedAt), 0),
    isNear: healthy.filter(({ canary }) => !canary).length + completed.size === wanted.length,
    surplus: [...tasksOf.values()].flat(),
  };
}

function lackOf(found: Task | undefined, all: readonly Task[]): Standing | undefined {
  if (found === undefined) return { state: "absent", text: "is not running" };
  const state = STATES[found.state] ?? "other";
  if (!found.isHealthy)
    return { state, text: `is ${found.state}${state === "unhealthy" ? " and not healthy" : ""}` };
  if (found.canary) return { state: "canary", text: "gets a share of the requests as a canary" };
  const other = all.find((task) => task !== found);
  return other && { state: "replacing", text: `runs, but ${other.id} is still there` };
}

export type WaitDecision = "done" | "late" | "again";

/** Decides whether a wait is over. The same tasks must run for some seconds. If they began before the deadline, they get that time. */
export class Stability {
  private runs = "";
  private stableAt = 0;

  constructor(private readonly stableSec: number) {}

  /**
   * @param ageSec for how long they have been running by their agents' clocks, which may be ahead
   * @param stableSec for how long they must run, if that is not the usual time
   */
  public evaluate(
    now: number,
    deadline: number,
    runs: string,
    ageSec: number,
    stableSec = this.stableSec,
  ): WaitDecision {
    const hasChanged = runs !== this.runs;
    if (hasChanged) [this.runs, this.stableAt] = [runs, now - Math.max(ageSec, 0) + stableSec];
    if (now >= deadline && (hasChanged || runs === "")) return "late";
    return this.secondsLeft(now) <= 0 ? "done" : "again";
  }

  public secondsLeft(now: number): number {
    return this.runs === "" ? Infinity : this.stableAt - now;
  }
}
