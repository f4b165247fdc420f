/** A Compose service without ports or a restart policy may be a server or a one-off task. Each master tells them apart by its tasks. */
import type { Task } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { hasCompleted, servedFile, type Service } from "../model/declared";

/**
 * Marks a service whose task has run for a while, and removes the mark once it has completed. Returns whether the mark has changed.
 *
 * @param tasks those of the service
 */
export function markServed(host: Host, service: Service, tasks: readonly Task[]): boolean {
  const { files, clock, periods } = host;
  const { name, installed, hasServed = false } = service;
  if (!installed.some(({ restartsIfServed }) => restartsIfServed)) return false;
  const serves = ({ state, isFill, startedAt }: Task): boolean =>
    state === "TASK_RUNNING" && !isFill && startedAt > 0 && clock.now() - startedAt >= periods.STEADY_SEC;
  const isServer = !installed.every(hasCompleted) && (hasServed || tasks.some(serves));
  if (isServer === hasServed) return false;
  try {
    if (isServer) files.write(servedFile(host, name), "");
    else files.remove(servedFile(host, name));
    return true;
  } catch {
    // A full disk must not stop the pass that restarts tasks. The next one tries again.
    return false;
  }
}
