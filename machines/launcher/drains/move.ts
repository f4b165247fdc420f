/**
 * Starts successors for the tasks of an agent before the agent is removed or rebooted. A label on a task's framework marks it as moving.
 * The leading launcher then starts the replica elsewhere, and ends the old task once the new one has been healthy for a while.
 */
import { type Task, type View, viewOf } from "../../runtime/model/view";
import type { Context } from "../commands/command";
import { movableTasks } from "./movable";
import { setMoving } from "./moving-mark";

/**
 * Moves the tasks that may start first and fit elsewhere, and waits for them. Afterwards, the agent's resources are not offered.
 *
 * @returns false if one of those tasks has got no healthy successor
 */
export async function moveTasks(context: Context, agent: string): Promise<boolean> {
  const state = await context.mesos.state();
  const { leader } = viewOf(state, context.clock.now());
  const movable = state === undefined ? [] : movableTasks(state, agent);
  if (leader === undefined || movable.length === 0) return true;
  // A Mesos that we did not set up may not allow this. A successor could then start on the same agent, unless replicas are kept apart.
  const isClosed = await context.mesos.changeAgent("DEACTIVATE_AGENT", agent);
  const moving = movable.filter(({ isApart }) => isClosed || isApart);
  if (moving.length === 0) return true;
  for (const { replica, framework } of moving)
    if (await setMoving(context, leader, framework, true))
      context.log(`${replica} keeps running until its successor is healthy`);
  // Also wait for marks that were not confirmed: a busy master may have set them anyway.
  return awaitSuccessors(context, new Set(moving.map(({ framework }) => framework)));
}

/** Waits until these frameworks have ended, as long as successors are on their way. */
async function awaitSuccessors(context: Context, frameworks: ReadonlySet<string>): Promise<boolean> {
  const { clock, periods } = context;
  const begin = clock.elapsed();
  let hopefulAt = begin;
  let maxAgeSec = 0;
  for (;;) {
    await clock.sleep(1);
    const view = await context.launcher.view(maxAgeSec);
    const left = view.tasks.filter((task) => task.isLive && frameworks.has(task.framework));
    if (view.leader !== undefined && left.length === 0) return true;
    const now = clock.elapsed();
    if (hasSuccessor(view, left, frameworks)) hopefulAt = now;
    if (now - begin >= periods.MOVE_SEC || now - hopefulAt >= periods.SUCCESSOR_SEC) {
      const replicas = left.map(({ replica }) => replica).join(" ") || "unknown";
      context.log(`no healthy successor after ${Math.floor(now - begin)}s: ${replicas}`);
      return false;
    }
    // An older view would not show the new marks.
    maxAgeSec = (await markAgain(context, view, left)) ? 0 : periods.VIEW_SEC;
  }
}

function hasSuccessor({ tasks }: View, left: readonly Task[], frameworks: ReadonlySet<string>): boolean {
  const replicas = new Set(left.map(({ replica }) => replica));
  return tasks.some((task) => task.isLive && replicas.has(task.replica) && !frameworks.has(task.framework));
}

/** A launcher that subscribes with a view from before the mark removes it. Returns whether any mark was missing. */
async function markAgain(context: Context, { leader }: View, left: readonly Task[]): Promise<boolean> {
  const unmarked = left.filter(({ isMoving }) => !isMoving);
  if (leader !== undefined)
    await Promise.all(unmarked.map(({ framework }) => setMoving(context, leader, framework, true)));
  return unmarked.length > 0;
}

/** Cancels the moves from an agent, so that no more successors are tried. A task whose successor is healthy is about to end anyway. */
export async function cancelMoves(context: Context, { leader, tasks }: View, agent: string): Promise<void> {
  if (leader === undefined) return;
  const live = tasks.filter(({ isLive }) => isLive);
  const followed = new Set(
    live.filter((task) => task.isHealthy && !task.isMoving).map(({ replica }) => replica),
  );
  for (const task of live)
    if (task.agent === agent && task.isMoving && !followed.has(task.replica))
      await setMoving(context, leader, task.framework, false);
}
