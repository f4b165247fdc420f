/** Lets `wait-service` know that the tasks for which it waits are of a version that has proven itself. */
import { isSteady, type Task, type View } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { inUse, readService, type Service, type Wanted } from "../../model/declared";

/** A later wait has another cause. */
const VALID_SEC = 60;

const markFile = ({ paths }: Host, { name }: Service): string => `${paths.run}/${name}.proven`;

const passes = (task: Task, { replica, hash }: Wanted): boolean =>
  task.replica === replica && task.hash === hash && task.isHealthy && task.checkPassed === true;

/**
 * Only the last replica counts: after any other, the wait decides whether the next one goes down too.
 *
 * @param before the view before the replica was ended
 */
export function markRestart(host: Host, service: Service, replica: string, before: View): void {
  const [last] = inUse(service).wanted.slice(-1);
  const isProven = last?.replica === replica && before.tasks.some((task) => passes(task, last));
  mark(host, service, isProven ? [last] : []);
}

/**
 * More replicas count if all earlier ones have passed their check for a while. A single one proves nothing about a second, which may fail
 * on a lock.
 *
 * @param before the service before it got them
 */
export function markGrowth(host: Host, before: Service, { tasks }: View): void {
  const steady = tasks.filter((task) => isSteady(task, host.clock.now(), host.periods.STABLE_SEC));
  const { wanted } = inUse(before);
  const byReplica = Map.groupBy(steady, ({ replica }) => replica);
  const isProven =
    wanted.length > 1 && wanted.every((one) => byReplica.get(one.replica)?.some((task) => passes(task, one)));
  mark(host, before, isProven ? inUse(readService(host, before.name)).wanted : []);
}

function mark(host: Host, service: Service, proven: readonly Wanted[]): void {
  if (proven.length === 0) host.files.remove(markFile(host, service));
  else host.files.write(markFile(host, service), [host.clock.now(), ...proven.map(({ id }) => id)].join(" "));
}

/** Returns the ids of the wanted tasks that have just been marked, at most once. */
export function takeProvenMark(host: Host, service: Service): string[] {
  const [time, ...tasks] = host.files.read(markFile(host, service))?.split(" ") ?? [];
  if (time !== undefined) host.files.remove(markFile(host, service));
  const isRecent = Math.abs(host.clock.now() - Number(time)) < VALID_SEC;
  return isRecent ? service.wanted.map(({ id }) => id).filter((id) => tasks.includes(id)) : [];
}
