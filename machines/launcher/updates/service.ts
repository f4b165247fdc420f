/** Records, undoes and repeats the update of one service on this master. The caller holds the lock of the service. */
import type { ServiceOptions } from "../../../lib/contracts/deploy-options";
import { labelOf, type TaskInfo } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { beginCanary, readCanary } from "../canary/record";
import { type Context, Failure } from "../commands/command";
import { noteOutcome } from "../commands/images/failed-versions";
import { retainPrevious, readPrevious } from "../commands/services/previous";
import { previousFile } from "../commands/services/service-files";
import { switchTo } from "../commands/services/switch-to";
import { isDamaged } from "../model/damage";
import { readDefinition, readService, type Service } from "../model/declared";
import { returnRoutes, servedRoutes } from "../routes/versions";
import { recordUndo } from "../releases/record";
import { readApplication, readUpdate, type ServiceUpdate, updateFile, writeUpdate } from "./records";

/** Terraform goes on with other services after one has failed. These must not get the version that the rest have just left. */
export function requireNoFailure(host: Host, name: string, application: string | undefined): void {
  const failed = application && readApplication(host, application)?.failed;
  if (failed) throw new Failure(`${name}: not updated, because ${failed} has failed`);
}

/**
 * Call it after `retainPrevious`, and before the new definitions are written.
 *
 * @param hash that of the first new one
 */
export function noteUpdate(
  host: Host,
  service: Service,
  generation: number,
  hash: string | undefined,
  {
    limitSec,
    givesUp,
    application,
    needsImageCheck,
  }: ServiceOptions & Pick<ServiceUpdate, "needsImageCheck">,
): void {
  const { name } = service;
  const whole = application === undefined ? undefined : readApplication(host, application);
  const begun = service.wanted[0]?.hash === hash ? currentUpdate(host, service) : undefined;
  // This deploy has continued or repeated that very update, which may be complete by now.
  const isBegun = whole !== undefined && begun?.deploy === whole.deploy && !service.hasPrevious;
  const replaced = isBegun ? { ...begun, isRepeated: undefined } : versionBefore(host, service, hash);
  if (limitSec === undefined || replaced.before.length === 0)
    return host.files.remove(updateFile(host, name));
  writeUpdate(host, name, {
    ...replaced,
    generation,
    limitSec,
    givesUp,
    needsImageCheck,
    ...(whole && { application, deploy: whole.deploy, version: whole.versions[name] }),
  });
}

/** It has no definitions if the service is new or unchanged, or if the deploy itself returns to its previous version. */
function versionBefore(
  host: Host,
  service: Service,
  hash = "",
): Pick<ServiceUpdate, "before" | "hasServed" | "isPart" | "routes"> {
  const previous = isDamaged(host, previousFile(host, service.name)) ? [] : readPrevious(host, service.name);
  const hasServed = previous.length > 0;
  const before = hasServed ? previous : wantedDefinitions(host, service);
  if (labelOf(before[0], "definition") === hash) return { before: [], hasServed: false };
  const isPart = hasServed || isWhole(service, before) ? undefined : true;
  return { before, hasServed, isPart, routes: servedRoutes(host, service.name) };
}

/** Whether these wanted definitions cover all replicas. A switch to fewer would remove the others. */
function isWhole({ wanted, damaged }: Service, definitions: readonly TaskInfo[]): boolean {
  const knowsAll = wanted[0]?.number === 1 && !damaged.some((path) => path.endsWith(".wanted"));
  return knowsAll && definitions.length === wanted.length;
}

/** The definitions with which the masters can repeat an update that they undo, if it is one of an application. */
export function repeatable(host: Host, service: Service, update: ServiceUpdate): TaskInfo[] | undefined {
  if (update.application === undefined) return undefined;
  const definitions = wantedDefinitions(host, service);
  return isWhole(service, definitions) ? definitions : undefined;
}

/** The record of the update that has brought the wanted version, unless something else has changed the service since. */
export function currentUpdate(host: Host, { name, wanted }: Service): ServiceUpdate | undefined {
  const update = readUpdate(host, name);
  return update?.generation === wanted[0]?.declaredAt ? update : undefined;
}

/** The cause of the rollback that has brought the wanted version, if one has. */
export function rollbackCause(host: Host, { name, wanted }: Service): string | undefined {
  const update = readUpdate(host, name);
  return update && update.generation + 1 === wanted[0]?.declaredAt ? update.cause : undefined;
}

export function wantedDefinitions(host: Host, { wanted }: Service): TaskInfo[] {
  return wanted.flatMap(({ id }) => readDefinition(host, id) ?? []);
}

export function writesToVolume(definition: TaskInfo | undefined): boolean {
  return definition?.container?.volumes?.some(({ mode }) => mode !== "RO") ?? false;
}

/** Returns to the version before the current update, with the generation that `returnTo` takes. The result is false if that is not possible. */
export async function undoUpdate(
  context: Context,
  service: Service,
  update: ServiceUpdate,
  cause: string,
): Promise<boolean> {
  if (update.before.length === 0 || update.isPart || service.damaged.length > 0) return false;
  const undone = repeatable(context, service, update);
  writeUpdate(context, service.name, { ...update, cause, undone });
  if (!update.wasHealthy) await noteOutcome(context, service, update.before[0]);
  await returnRoutes(context, service.name, update.routes);
  await switchTo(context, service, update.before, update.generation + 1);
  await recordUndo(context, service.name, update.generation, cause);
  return true;
}

/** Makes the update of a deploy that did not finish a part of the next one, so that it rolls back with that. */
export function continueUpdate(host: Host, name: string, unfinished: string, deploy: string): void {
  const update = currentUpdate(host, readService(host, name));
  if (update?.deploy === unfinished) writeUpdate(host, name, { ...update, deploy });
}

/** Reinstalls an update that was rolled back, unless the service's declaration has changed since. */
export async function repeatUpdate(
  context: Context,
  name: string,
  version: string,
  deploy: string,
): Promise<void> {
  const update = readUpdate(context, name);
  if (update?.undone === undefined || update.version !== version || update.deploy === deploy) return;
  const service = readService(context, name);
  const [first] = service.wanted;
  if (first === undefined) return;
  const { undone } = update;
  const hashes = undone.map((one) => labelOf(one, "definition") ?? "");
  // All masters choose the same generation, which `next-generation` skips.
  const generation = first.declaredAt + 1;
  if (first.hash !== hashes[0])
    retainPrevious(context, service, await context.launcher.view(0, name), undone[0], new Set(hashes));
  const replaced = versionBefore(context, service, hashes[0]);
  const canary = readCanary(context, name);
  if (canary?.generation === update.generation) beginCanary(context, service, { ...canary, generation });
  await noteOutcome(context, service, undefined, undone[0]);
  await switchTo(context, service, undone, generation, { retainsPrevious: true });
  const { limitSec, givesUp, needsImageCheck, application } = update;
  const repeated = {
    generation,
    limitSec,
    givesUp,
    needsImageCheck,
    application,
    deploy,
    version,
    isRepeated: true,
  };
  writeUpdate(context, name, { ...replaced, ...repeated });
  await context.launcher.reload(name);
}
