import { reuse } from "../commands/agents/reuse-agent";
import type { Context } from "../commands/command";
import { endIfLeading } from "../commands/ending";
import type { Task } from "../model/view";
import { setMoving } from "./moving-mark";

/**
 * Moves a `START_FIRST` task to another agent. Its current agent gets no tasks meanwhile, or the successor could start there.
 *
 * @returns false if it stays where it is
 */
export async function moveAside(context: Context, task: Task, why: string): Promise<boolean> {
  const { mesos, periods } = context;
  const isOld = ({ framework }: Task): boolean => framework === task.framework;
  const runsInstead = (other: Task): boolean => !isOld(other) && other.state === "TASK_RUNNING";
  try {
    const { leader } = await context.launcher.view(periods.VIEW_SEC, task.service);
    if (leader === undefined || !(await mesos.changeAgent("DEACTIVATE_AGENT", task.agent))) return false;
    if (task.isHealthy) {
      await setMoving(context, leader, task.framework, true);
      if (!(await awaitReplica(context, task, periods.ROOM_SEC, (live) => live.some(runsInstead))))
        return false;
      // The launcher ends it once the successor is healthy. But that may need the very database that waits for the room.
      await awaitReplica(context, task, periods.SUCCESSOR_SEC, (live) => !live.some(isOld));
    }
    await endIfLeading(context, task.service, isOld, why);
    await awaitReplica(context, task, periods.ANSWER_SEC, (live) => !live.every(isOld));
    return true;
  } finally {
    await reuse(context, task.agent);
  }
}

/** Whether the live tasks of a replica meet a condition within that time. */
async function awaitReplica(
  { clock, launcher }: Context,
  { service, replica }: Task,
  seconds: number,
  isDone: (live: readonly Task[]) => boolean,
): Promise<boolean> {
  for (const deadline = clock.elapsed() + seconds; clock.elapsed() < deadline; await clock.sleep(0.5)) {
    const { leader, tasks } = await launcher.view(1, service);
    if (leader !== undefined && isDone(tasks.filter((one) => one.isLive && one.replica === replica)))
      return true;
  }
  return false;
}
