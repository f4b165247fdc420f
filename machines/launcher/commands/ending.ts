/** Ends tasks for commands. No task depends on a process, so it ends only when its framework is torn down. */
import { nextLookSec } from "../../runtime/model/periods";
import { isSettled, type Leader, type Task, type View } from "../../runtime/model/view";
import { leads } from "../model/declared";
import { leaveRoutes } from "../routes/leaving";
import { type Context, Failure } from "./command";

/** Number of frameworks that are torn down at the same time. */
const AT_ONCE = 16;
/** Time for which other hosts leave the tasks to the leading one, which would restart them until the command has run there too. */
const LEADER_FIRST_SEC = 3;
const QUICK_LOOK_SEC = 0.125;
const SLOW_LOOK_SEC = 1;
/** How long a command waits for the grace period of a task. */
const SHUTDOWN_SEC = 900;

/**
 * Tears frameworks down, whichever host leads, after the routers have stopped using their tasks. A failure is only logged.
 *
 * @param what the service, job or task that they run
 */
export async function endFrameworks(
  context: Context,
  what: string,
  frameworks: readonly string[],
): Promise<void> {
  if (frameworks.length === 0) return;
  const { leader } = await context.launcher.view(context.periods.VIEW_SEC, what);
  for (const framework of frameworks) context.log(`ending framework ${framework} of ${what}`, "routine");
  const failed = leader === undefined ? frameworks : await tearDown(context, leader, frameworks);
  for (const framework of failed) context.log(`could not end framework ${framework}`, "routine");
}

/**
 * Ends some tasks of a service if this host leads, and waits until they have left the view. Their successors keep running.
 *
 * @param why for the log and the events, if the files of the service do not show it
 * @returns the view on which it decided, which was requested after this call
 */
export async function endIfLeading(
  context: Context,
  name: string,
  isMeant: (task: Task) => boolean,
  why?: string,
): Promise<View> {
  const first = await context.launcher.view(0, name);
  if (!leads(context, first)) return first;
  const meant = new Set(first.tasks.filter(isMeant).map(({ framework }) => framework));
  let [view, left] = [first, [...meant]];
  if (why !== undefined) await context.launcher.announceEnd(left, why);
  for (let waited = 0; left.length > 0; waited += SLOW_LOOK_SEC) {
    if (waited >= context.periods.ANSWER_SEC) throw new Failure(stillRuns(name, left));
    if (waited > 0) await context.clock.sleep(SLOW_LOOK_SEC);
    const failed = view.leader === undefined ? left : await tearDown(context, view.leader, left);
    view = await context.launcher.view(0, name);
    left =
      view.leader === undefined ? failed : view.frameworks.map(({ id }) => id).filter((id) => meant.has(id));
  }
  return first;
}

export function stillRuns(name: string, frameworks: readonly string[]): string {
  return `${name} still runs, in these frameworks: ${frameworks.join(" ")}`;
}

/**
 * Ends all tasks of a service or job, and waits until they are gone.
 *
 * @returns the frameworks that are left, or undefined if no leading master answers
 */
export async function awaitGone(context: Context, name: string): Promise<string[] | undefined> {
  return (await awaitAllGone(context, [name]))?.map(({ framework }) => framework);
}

/** Waits until the tasks of a service that have left the leader have also ended on their agents. */
export async function awaitShutdown(context: Context, name: string): Promise<void> {
  for (let waited = 0; ; waited += nextLookSec(waited, SLOW_LOOK_SEC)) {
    const { stopping = [] } = await context.launcher.view(context.periods.VIEW_SEC, name);
    if (stopping.length === 0) return;
    if (waited >= SHUTDOWN_SEC)
      throw new Failure(
        `${name} is still shutting down after ${SHUTDOWN_SEC}s; its agent kills it when its grace period ends`,
      );
    await context.clock.sleep(nextLookSec(waited, SLOW_LOOK_SEC));
  }
}

export interface RemainingFramework {
  readonly service: string;
  readonly framework: string;
  /** Undefined if its task has ended. */
  readonly replica?: string;
}

/** Waits until the tasks of several services are gone. */
export async function awaitAllGone(
  context: Context,
  names: readonly string[],
): Promise<RemainingFramework[] | undefined> {
  const { clock, periods } = context;
  const ended = new Ended();
  // Only the pauses count, as the routers may take any time.
  let [waited, settled] = [0, 0];
  for (;;) {
    const view = await context.launcher.view(0, names.length === 1 ? names[0] : undefined);
    const isLeading = leads(context, view);
    const left = remainingFrameworks(view, names).filter((one) => isLeading || !ended.hasStartedAgain(one));
    // Agents that a new leader lacks may return with tasks.
    const isSettling = view.leader !== undefined && !isSettled(view, clock.now(), periods);
    if (view.leader !== undefined && !isSettling && left.length === 0) return [];
    if (settled >= periods.ANSWER_SEC || waited >= periods.SETTLE_SEC + periods.ANSWER_SEC)
      return view.leader && left;

    const mayEnd = isLeading || waited >= LEADER_FIRST_SEC;
    const isFirstTry = mayEnd && ended.add(left);
    if (mayEnd) await endRemainders(context, view, left);
    const isQuick = isFirstTry || (!mayEnd && left.length > 0);
    const pause = isQuick ? QUICK_LOOK_SEC : SLOW_LOOK_SEC;
    // Mesos drops a framework as soon as it is torn down.
    if (!isFirstTry) await clock.sleep(pause);
    waited += pause;
    if (!isSettling) settled += pause;
  }
}

/** The frameworks that a command has ended so far. */
class Ended {
  private readonly frameworks = new Set<string>();
  private readonly replicas = new Set<string | undefined>();

  /** @returns whether one of them is new */
  public add(remainders: readonly RemainingFramework[]): boolean {
    const before = this.frameworks.size;
    for (const { framework, replica } of remainders) {
      this.frameworks.add(framework);
      this.replicas.add(replica);
    }
    return this.frameworks.size > before;
  }

  /** The leading host restarts a replica at once until the command has run there too. No other host can win that race. */
  public hasStartedAgain({ framework, replica }: RemainingFramework): boolean {
    return replica !== undefined && this.replicas.has(replica) && !this.frameworks.has(framework);
  }
}

function remainingFrameworks({ frameworks, tasks }: View, names: readonly string[]): RemainingFramework[] {
  const services = new Set(names);
  const replicas = new Map(tasks.map(({ framework, replica }) => [framework, replica]));
  const remainders: RemainingFramework[] = [];
  for (const { id, service } of frameworks)
    if (service !== undefined && services.has(service))
      remainders.push({ service, framework: id, replica: replicas.get(id) });
  return remainders.sort((a, b) => (a.framework < b.framework ? -1 : 1));
}

async function endRemainders(
  context: Context,
  view: View,
  left: readonly RemainingFramework[],
): Promise<void> {
  if (view.leader === undefined || left.length === 0) return;
  // On the leading host this is the normal way in which a service stops.
  if (!leads(context, view))
    for (const { framework, service } of left)
      context.log(`ending framework ${framework} of ${service}`, "routine");
  const frameworks = left.map(({ framework }) => framework);
  for (const framework of await tearDown(context, view.leader, frameworks))
    context.log(`could not end framework ${framework}`, "routine");
}

/** @returns the frameworks for which the call has failed */
async function tearDown(context: Context, leader: Leader, frameworks: readonly string[]): Promise<string[]> {
  const meant = new Set(frameworks);
  await leaveRoutes(context, ({ framework }) => meant.has(framework));
  const failed: string[] = [];
  for (let from = 0; from < frameworks.length; from += AT_ONCE) {
    const some = frameworks.slice(from, from + AT_ONCE);
    const results = await Promise.all(some.map((one) => context.mesos.tearDown(leader.endpoint, one)));
    failed.push(...some.filter((_, index) => !results[index]));
  }
  return failed;
}
