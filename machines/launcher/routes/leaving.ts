/**
 * Takes tasks that are about to end out of the routers, and lets their open requests finish. Routers that follow the leader confirm that.
 * The others follow a standby, which reads marks, so the task waits as long as that may take.
 */
import { memoized } from "../../../lib/contracts/memoized";
import { secretOf, type Wait } from "../../runtime/feed/messages";
import { nextLookSec } from "../../runtime/model/periods";
import { type Task, type View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { Context } from "../commands/command";
import { callLeader } from "../feed/call-leader";
import { changeMarks, readMarks, timesOfMarks } from "./marks";
import { readShared } from "./router";

/** The longest pause before a command asks the leader again, in seconds. */
const POLL_SEC = 0.5;

/** Marks these tasks as leaving, and waits until they may end. */
export async function leaveRoutes(context: Context, isLeaving: (task: Task) => boolean): Promise<void> {
  const { clock } = context;
  if (lagOf(context) === undefined && secretOf(context, "network") === undefined) return;
  const view = await context.launcher.view(1);
  const tasks = view.tasks.filter((task) => task.isLive && isLeaving(task));
  if (tasks.length === 0) return;
  const [began, marked] = [clock.elapsed(), markAll(context, tasks)];
  for (let isFirst = true; ; isFirst = false) {
    const { waits } = (await callLeader(context, view, { leaving: tasks.map((one) => one.framework) })) ?? {};
    const all = marked.map((seconds, index) =>
      longerWait(waits?.[index], seconds - (clock.elapsed() - began)),
    );
    const seconds = Math.max(...all);
    if (seconds <= 0) return;
    if (isFirst) {
      const replicas = tasks.flatMap(({ replica }, index) => (all[index] ? replica : [])).join(" ");
      const time = `${waits ? "at most " : ""}${Math.ceil(seconds)}s`;
      context.log(`the routers stop using ${replicas}, which takes ${time}`, "leaving-routes");
    }
    const pauseSec = nextLookSec(clock.elapsed() - began, POLL_SEC);
    if (waits === undefined || seconds <= pauseSec) return clock.sleep(seconds);
    await clock.sleep(pauseSec);
  }
}

/** Returns for each task the seconds until routers that do not confirm are done with it. */
function markAll(host: Host, tasks: readonly Task[]): number[] {
  const lag = lagOf(host);
  const marks = readMarks(host);
  const unmarked = tasks.filter((task) => mayServe(task) && markedAt(host, marks, task) === undefined);
  if (lag === undefined || !mark(host, unmarked)) return tasks.map(() => 0);
  const now = Math.floor(host.clock.now());
  return tasks.map((task) =>
    mayServe(task) ? (markedAt(host, marks, task) ?? now) + lag + drainOf(task) - now : 0,
  );
}

/** The seconds until a task may end, from the wait for the feed and that for routers that do not confirm. */
export function longerWait(fed: Wait | undefined, markedSec: number): number {
  return Math.max(fed?.seconds ?? 0, fed?.coversRouters ? 0 : markedSec);
}

/**
 * Seconds until routers that do not confirm are done with a task that the launcher's process wants to end.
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

const replicasOf = memoized(({ tasks }: View) => Map.groupBy(tasks, (task) => task.replica));

function tasksOfReplica(view: View, { replica }: Task): Task[] {
  return replicasOf(view).get(replica) ?? [];
}
