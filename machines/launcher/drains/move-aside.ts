import type { Task } from "../../runtime/model/view";
import type { Context } from "../commands/command";
import { endIfLeading } from "../commands/ending";
import { cancelMoves } from "./move";
import { setMoving } from "./moving-mark";

/**
 * Moves a `START_FIRST` task to another agent. Its current agent gets no tasks meanwhile, or the successor could start there.
 *
 * @param mayBeBlocked whether the successor may need the very service that waits for capacity, and cannot become healthy before it
 * @returns false if it stays where it is
 */
export async function moveAside(
  context: Context,
  task: Task,
  why: string,
  mayBeBlocked: boolean,
): Promise<boolean> {
  const { mesos, periods } = context;
  const isOld = ({ framework }: Task): boolean => framework === task.framework;
  try {
    const { leader } = await context.launcher.view(periods.VIEW_SEC, task.service);
    if (leader === undefined || !(await mesos.changeAgent("DEACTIVATE_AGENT", task.agent))) return false;
    if (task.isHealthy) {
      await setMoving(context, leader, task.framework, true);
      if (!(await awaitSuccessor(context, task, mayBeBlocked))) return false;
    }
    await endIfLeading(context, task.service, isOld, why);
    await awaitReplica(context, task, periods.ANSWER_SEC, (live) => !live.every(isOld));
    return true;
  } finally {
    await finishMove(context, task);
  }
}

/** Whether a moving task has ended, or may end now. The launcher ends it by itself once its successor is healthy. */
async function awaitSuccessor(context: Context, task: Task, mayBeBlocked: boolean): Promise<boolean> {
  const { clock, periods } = context;
  const deadline = clock.elapsed() + periods.MOVE_SEC;
  const runsInstead = (one: Task): boolean =>
    one.framework !== task.framework && one.state === "TASK_RUNNING";
  const started = await awaitReplica(context, task, periods.CAPACITY_SEC, (live) => live.some(runsInstead));
  const successor = started?.find(runsInstead);
  if (successor === undefined) return false;
  const startedAt = clock.elapsed();
  const isOverdue = (): boolean => mayBeBlocked && clock.elapsed() - startedAt >= periods.SUCCESSOR_SEC;
  const runs = (live: readonly Task[], { framework }: Task): boolean =>
    live.some((one) => one.framework === framework && one.state === "TASK_RUNNING");
  const isDecided = (live: readonly Task[]): boolean =>
    !runs(live, task) || !runs(live, successor) || isOverdue();
  const left = await awaitReplica(context, task, deadline - startedAt, isDecided);
  return left !== undefined && (!runs(left, task) || runs(left, successor));
}

/** Removes the task's mark, and reopens its agent unless a drain has begun there. `AbandonedDrainController` reopens one that stays closed. */
async function finishMove(context: Context, { agent, replica }: Task): Promise<void> {
  const view = await context.launcher.view(0);
  if (view.leader === undefined) return;
  await cancelMoves(context, { ...view, tasks: view.tasks.filter((one) => one.replica === replica) }, agent);
  const others = view.tasks.filter((one) => one.isLive && one.agent === agent && one.replica !== replica);
  if (!others.some(({ isMoving }) => isMoving)) await context.mesos.changeAgent("REACTIVATE_AGENT", agent);
}

/** The live tasks of a replica once they meet a condition; undefined if they do not within that time. */
async function awaitReplica(
  { clock, launcher }: Context,
  { service, replica }: Task,
  seconds: number,
  isDone: (live: readonly Task[]) => boolean,
): Promise<Task[] | undefined> {
  for (const deadline = clock.elapsed() + seconds; clock.elapsed() < deadline; await clock.sleep(0.5)) {
    const { leader, tasks } = await launcher.view(1, service);
    const live = tasks.filter((one) => one.isLive && one.replica === replica);
    if (leader !== undefined && isDone(live)) return live;
  }
  return undefined;
}
