/**
 * The version of a service to which a failed update returns.
 *
 * `NAME.previous` has the definition of each replica on a line, with its secrets. It exists from the beginning of an update until all
 * replicas serve as wanted, so it outlasts several updates that fail or are interrupted. The launcher's process removes it.
 */
import { labelOf, type Mount, parseJson, type TaskInfo } from "../../../runtime/model/definition";
import { isSteady, type Task, type View } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { isDamaged } from "../../model/damage";
import { hasCompleted, inUse, readDefinition, type Service } from "../../model/declared";
import { firstOvertaken, isLaterThan } from "../../model/missed-update";
import { areAllDone, stagesOf } from "../../services/rolling-update";
import { readUpdate } from "../../updates/records";
import { definitionFile, previousFile, unstartedFile } from "./service-files";

/**
 * Retains the wanted version before the next one is installed, unless none of its replicas served when the deploy began. One that was
 * stopped by hand is taken to work, unless it gains a volume.
 *
 * @param hashes those of the next version's replicas
 */
export function retainPrevious(
  host: Host,
  service: Service,
  view: View,
  next: TaskInfo | undefined,
  hashes: ReadonlySet<string>,
): void {
  // A return to a version that has completed would run it again.
  if (service.installed.length > 0 && service.installed.every(hasCompleted))
    return host.files.remove(previousFile(host, service.name));
  // `move-data` stops a service once its data is in the new volume. The old version would start empty.
  if (service.isStopped && gainsMount(readDefinition(host, service.wanted[0]?.id ?? ""), next))
    return host.files.remove(previousFile(host, service.name));
  // `--no-start` has installed this version, so it has never served.
  if (host.files.exists(unstartedFile(host, service.name))) return;
  // A deploy counts a checked task as started after this time.
  const stableSec = Math.min(host.periods.CHECKED_SEC, host.periods.STABLE_SEC);
  const stages = stagesOf(inUse(service), view.tasks, host.clock.now(), stableSec);
  // New files reach the running tasks first, and may have broken them by now.
  const hasNewFiles = service.wanted
    .slice(0, 1)
    .some(({ id }) => readDefinition(host, id)?.spec?.uploads !== next?.spec?.uploads);
  const serves = [...stages.values()].includes("done");
  const mayServe =
    serves || service.isStopped || isRestored(host, service) || hasNewFiles || view.leader?.lacking !== 0;
  const hasPrevious = service.hasPrevious && !isDamaged(host, previousFile(host, service.name));
  if (!(hasPrevious ? areAllDone(stages) : mayServe)) return;
  // This master has missed a deploy, so the others know better what has served.
  if (firstOvertaken(service.wanted, view.tasks, host.clock.now(), host.periods.STABLE_SEC)) return;
  // This deploy may have reached the leader first, so its own tasks are no sign of that.
  const others = Map.groupBy(
    view.tasks.filter((task) => task.isLive && !hashes.has(task.hash)),
    ({ replica }) => replica,
  );
  if (
    !serves &&
    service.wanted.some((one) => others.get(one.replica)?.some((task) => isLaterThan(one, task)))
  )
    return;
  // It may also lack a replica of that deploy. To return to what it has would remove that replica.
  const isUnknown = (task: Task): boolean =>
    !stages.has(task.replica) &&
    isSteady(task, host.clock.now(), stableSec) &&
    service.wanted.every(({ declaredAt }) => task.generation > declaredAt);
  if (view.tasks.some(isUnknown)) return;
  // The same goes for a replica whose `.wanted` file is damaged.
  if (service.damaged.length > 0 && inUse(service).installed.some(({ replica }) => !stages.has(replica)))
    return;
  const lines = service.wanted.map(({ id }) => host.files.read(definitionFile(host, id))?.trimEnd() ?? "");
  if (lines.every((line) => parseJson(line) !== undefined))
    host.files.write(previousFile(host, service.name), `${lines.join("\n")}\n`);
}

/** Whether a rollback has brought back the wanted version. That has served before, although it may still be starting. */
function isRestored(host: Host, { name, wanted }: Service): boolean {
  const { cause, hasServed = false, before = [] } = readUpdate(host, name) ?? {};
  return cause !== undefined && hasServed && labelOf(before[0], "definition") === wanted[0]?.hash;
}

/** Whether the next definition has a new writable mount. The mounts of a Compose service are folders of one volume. */
function gainsMount(current: TaskInfo | undefined, next: TaskInfo | undefined): boolean {
  const keyOf = (one: Mount): string => JSON.stringify([one.container_path, one.host_path, one.sub_path]);
  const known = new Set(current?.container?.volumes?.map(keyOf));
  return next?.container?.volumes?.some((one) => one.mode !== "RO" && !known.has(keyOf(one))) ?? false;
}

/** The definitions of that version that are not damaged. */
export function readPrevious(host: Host, name: string): TaskInfo[] {
  const lines = host.files.read(previousFile(host, name))?.split("\n") ?? [];
  return lines.flatMap((line) => parseJson<TaskInfo>(line) ?? []);
}
