/**
 * A service that a deploy removes while it adds another one may only have been renamed. It is then outgoing: it serves until that deploy
 * has succeeded, or until its capacity is needed. `outgoing/NAME` marks it, for as long as no stack claims it again.
 */
import type { Owner } from "../../../../lib/contracts/owner";
import type { Host } from "../../../runtime/system/ports";
import { readHandOver } from "../../hand-over/files";
import { readService } from "../../model/declared";
import { awaitedRoutes, awaitingRoutes, rivalsFor, takeRoutes } from "../../routes/versions";
import { withTaskLock, type Context } from "../command";
import { isOwn, leftBy, readClaims } from "../owners";
import { outgoingFile, outgoingFolder, wantedFile } from "./service-files";
import { removeServices } from "./remove-services";

/** The stack that has left an outgoing service. A new master knows it only from the records of the old ones. */
export function outgoingFrom(host: Host, name: string): Owner | undefined {
  const [claim] = readClaims(host, name);
  if (claim === undefined) return readHandOver(host, name)?.outgoingFrom;
  const isOutgoing = host.files.exists(outgoingFile(host, name)) && leftBy(host, name) !== undefined;
  return isOutgoing ? { id: claim.id, stack: claim.stack } : undefined;
}

export function outgoingServices(host: Host): string[] {
  const names = new Set(
    [outgoingFolder(host), host.paths.handOver].flatMap((folder) => host.files.list(folder)),
  );
  return [...names].filter((name) => outgoingFrom(host, name) !== undefined);
}

/**
 * Whether a service that leaves its stack should go on serving. One with a volume or a port of its agent would be in the way.
 *
 * @param declared the services that the stack has now
 */
export async function mayLinger(
  context: Context,
  name: string,
  declared: readonly string[],
): Promise<boolean> {
  if (declared.every((one) => context.files.exists(wantedFile(context, `${one}-1`)))) return false;
  const { installed, isStopped } = readService(context, name);
  const isFixed = installed.some(
    ({ hasVolumes, resources }) => hasVolumes || resources.some((one) => one.name === "ports"),
  );
  if (installed.length === 0 || isStopped || isFixed) return false;
  return (await context.launcher.view(context.periods.VIEW_SEC, name)).tasks.some(
    ({ isHealthy }) => isHealthy,
  );
}

export function markOutgoing(host: Host, name: string): void {
  host.files.makeFolder(outgoingFolder(host), 0o700);
  host.files.write(outgoingFile(host, name), "yes\n");
}

/** Stops and removes the outgoing services of a stack, or those of all. */
export async function endOutgoing(context: Context, owner?: Owner): Promise<void> {
  const isMeant = (name: string): boolean => {
    const from = outgoingFrom(context, name);
    return from !== undefined && (owner === undefined || isOwn(owner, from));
  };
  const end = (name: string): Promise<void> =>
    withTaskLock(context, name, async () => (isMeant(name) ? removeServices(context, [name]) : undefined));
  for (const heir of heirsOf(context, outgoingServices(context).filter(isMeant)))
    await withTaskLock(context, heir, () => takeRoutes(context, heir));
  await Promise.all(outgoingServices(context).map(end));
}

/** The new services that wait for the routes of only these ones. They get them when these end, even if their deploy has failed. */
export function heirsOf(host: Host, ending: readonly string[]): string[] {
  return awaitingRoutes(host).filter((name) => {
    const rivals = rivalsFor(host, name, awaitedRoutes(host, name));
    const isHeir = rivals.length > 0 && rivals.every((rival) => ending.includes(rival));
    return isHeir && !readService(host, name).hasPrevious;
  });
}
