/** Lets `wait-service` know that it follows the restart of a version that has proven itself. */
import type { View } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { inUse, type Service } from "../../model/declared";

/** A later wait has another cause. */
const VALID_SEC = 60;

const markFile = ({ paths }: Host, { name }: Service): string => `${paths.run}/${name}.restarted`;

/**
 * Only the last replica counts: after any other, the wait decides whether the next one goes down too.
 *
 * @param before the view before the replica was ended
 */
export function markRestart(host: Host, service: Service, replica: string, before: View): void {
  const [last] = inUse(service).wanted.slice(-1);
  const wasHealthy = before.tasks.some(
    (task) => task.replica === replica && task.hash === last?.hash && task.isHealthy && task.checkPassed,
  );
  if (last?.replica === replica && wasHealthy)
    host.files.write(markFile(host, service), `${last.id} ${host.clock.now()}`);
  else host.files.remove(markFile(host, service));
}

/** Returns the id of the wanted task that has just been restarted, at most once. */
export function takeRestartMark(host: Host, service: Service): string | undefined {
  const [task, time] = host.files.read(markFile(host, service))?.split(" ") ?? [];
  if (task !== undefined) host.files.remove(markFile(host, service));
  const isRecent = Math.abs(host.clock.now() - Number(time)) < VALID_SEC;
  return isRecent && service.wanted.some(({ id }) => id === task) ? task : undefined;
}
