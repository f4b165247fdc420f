/** Takes tasks that are about to end out of the routers, and lets their open requests finish. Tasks without routes do not wait. */
import type { Context } from "../commands/command";
import { groupBy, type Task, type View } from "../model/view";
import type { Host } from "../system/ports";
import { changeMarks, readMarks, timesOfMarks } from "./marks";
import { readShared } from "./router";

/** Marks these tasks as leaving, and waits until they may end. */
export async function leaveRoutes(context: Context, isLeaving: (task: Task) => boolean): Promise<void> {
  const lag = lagOf(context);
  if (lag === undefined) return;
  const tasks = (await context.launcher.view(1)).tasks.filter((task) => mayServe(task) && isLeaving(task));
  const marks = readMarks(context);
  const unmarked = tasks.filter((task) => markedAt(context, marks, task) === undefined);
  if (!mark(context, unmarked)) return;
  const now = Math.floor(context.clock.now());
  const waitOf = (task: Task): number => (markedAt(context, marks, task) ?? now) + lag + drainOf(task) - now;
  const waiting = tasks.filter((task) => waitOf(task) > 0);
  if (waiting.length === 0) return;
  const seconds = Math.max(...waiting.map(waitOf));
  const replicas = waiting.map(({ replica }) => replica).join(" ");
  context.printError(`leave-routes: the routers stop using ${replicas}, which takes ${seconds}s\n`);
  await context.clock.sleep(seconds);
}

/**
 * Seconds until the launcher's process may end a task; 0 if it may now.
 *
 * A task whose successor serves gets no mark: if the successor fails meanwhile, the routers must return to the task.
 */
export function secondsUntilLeft(host: Host, view: View, task: Task): number {
  const lag = mayServe(task) ? lagOf(host) : undefined;
  if (lag === undefined) return 0;
  const now = host.clock.now();
  const marks = readMarks(host);
  // If the clock of a successor's agent is ahead, it is unknown since when it has served.
  const serves = (other: Task): boolean =>
    other.route?.rank === 2 && other.since <= now + 1 && timesOfMarks(marks, other.framework).length === 0;
  const successors = tasksOfReplica(view, task).filter(
    (one) => one.startedAt > task.startedAt && serves(one),
  );
  const since = Math.min(markedAt(host, marks, task) ?? Infinity, ...successors.map((one) => one.since));
  if (since !== Infinity) return Math.max(since + lag + drainOf(task) - now, 0);
  return mark(host, [task]) ? lag + drainOf(task) : 0;
}

/** Removes the marks that this master has set on these tasks, so that the routers use them again. */
export function returnToRoutes(host: Host, tasks: readonly Task[]): void {
  if (!readShared(host, "public/leaving")?.trim()) return;
  const frameworks = tasks.map(({ framework }) => framework);
  changeMarks(host, [], frameworks);
}

/** The longest time until every router knows of a change. Undefined if this master publishes no routes. */
function lagOf(host: Host): number | undefined {
  const text = readShared(host, "lag");
  return text === undefined ? undefined : Number(text) || 4;
}

const mayServe = ({ route }: Task): boolean => route !== undefined && route.rank > 0;
const drainOf = ({ route }: Task): number => route?.drainSec ?? 0;

/**
 * The time since which any master has marked a task as leaving. A mark does not count if it may expire too soon, or was set by a clock that
 * is ahead.
 */
function markedAt({ clock, periods }: Host, marks: string, { framework }: Task): number | undefined {
  const now = clock.now();
  const counts = (time: number): boolean => time > now - periods.LEAVING_SEC / 2 && time <= now + 1;
  const times = timesOfMarks(marks, framework).filter(counts);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** A task must be able to end even if that fails, as it does while the router is removed. */
function mark(host: Host, tasks: readonly Task[]): boolean {
  const frameworks = tasks.map(({ framework }) => framework);
  try {
    if (frameworks.length > 0) changeMarks(host, frameworks);
    return true;
  } catch (error) {
    host.log(`cannot notify the routers of the tasks that are about to end: ${(error as Error).message}`);
    return false;
  }
}

const replicasOfViews = new WeakMap<View, Map<string, Task[]>>();

function tasksOfReplica(view: View, { replica }: Task): Task[] {
  const replicas = replicasOfViews.get(view) ?? groupBy(view.tasks, (task) => task.replica);
  replicasOfViews.set(view, replicas);
  return replicas.get(replica) ?? [];
}
