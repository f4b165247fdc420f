/** Whether a service may return to its previous version, and that return on this master. The caller holds the lock of the service. */
import { stoppedText } from "../../protocol/requests/operations";
import type { Version } from "../../protocol/requests/deploys";
import { labelOf } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { type Context, Failure } from "../commands/command";
import { noteOutcome } from "../commands/images/failed-versions";
import { readPrevious } from "../commands/services/previous";
import { previousFile } from "../commands/services/service-files";
import { switchTo } from "../commands/services/switch-to";
import { isChangedAfter } from "../commands/services/wanted";
import { isDamaged } from "../model/damage";
import type { Service } from "../model/declared";
import { readArchive, storeArchive } from "../model/task-files";
import { returnRoutes } from "../routes/versions";
import { recordUndo } from "../releases/record";
import { type ServiceUpdate, writeUpdate } from "./records";
import { currentUpdate, repeatable, wantedDefinitions, writesToVolume } from "./service";

/** The cause in the record of an update that was undone because of its own failure. */
export const DOES_NOT_START = "its new version does not start";

/** Why a service whose update has failed must keep its new version; undefined if it may roll back. Nothing else decides that. */
export async function rollbackBlocker(context: Context, service: Service): Promise<string | undefined> {
  const update = currentUpdate(context, service);
  if (update === undefined && !service.hasPrevious) return undefined;
  // `start` continues the update.
  if (service.isStopped) return `it was ${stoppedText(service.stoppedFor)}`;
  if (!update?.wasHealthy) return undefined;
  const writes = writesToVolume(wantedDefinitions(context, service)[0]);
  return writes ? "that version was healthy on a writable volume" : "that version was healthy";
}

/** The version that served before the update with this generation; undefined if this master has none. */
export function previousVersion(host: Host, service: Service, generation: number): Version | undefined {
  const { name, wanted, isStopped } = service;
  if (isStopped || isChangedAfter(service, generation)) return undefined;
  const update = currentUpdate(host, service);
  const recorded = update?.hasServed ? update.before : [];
  const definitions = isDamaged(host, previousFile(host, name)) ? recorded : readPrevious(host, name);
  // The deploy itself may have returned to that version.
  const hash = wanted.find(({ number }) => number === 1)?.hash ?? "none";
  if (definitions.length === 0 || definitions.some((one) => labelOf(one, "definition") === hash))
    return undefined;
  return { definitions, archive: readArchive(host, name, definitions[0]), routes: update?.routes };
}

/**
 * Replaces the update with this generation by a version from any master. Replicas that still run that version continue.
 *
 * @returns whether it is going to run
 */
export async function returnTo(
  context: Context,
  service: Service,
  { definitions, archive, routes }: Version,
  generation: number,
  { cause = DOES_NOT_START, failure = cause }: Pick<ServiceUpdate, "cause" | "failure">,
): Promise<boolean> {
  const { name } = service;
  // All masters take the same generation. It is newer than that of the update, and older than that of the next deploy.
  if (isChangedAfter(service, generation + 1)) return false;
  if (!storeArchive(context, name, definitions[0], archive))
    throw new Failure(`${name}: the files of the previous version are missing; deploy a good one`);
  const update = currentUpdate(context, service);
  if (update?.generation === generation) {
    const undone = repeatable(context, service, update);
    writeUpdate(context, name, { failure, ...update, cause, undone });
  }
  await noteOutcome(context, service, definitions[0]);
  if (!isChangedAfter(service, generation)) await returnRoutes(context, name, routes);
  await switchTo(context, service, definitions, generation + 1);
  await recordUndo(context, name, generation, cause);
  return !service.isStopped;
}
