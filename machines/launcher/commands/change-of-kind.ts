/**
 * Lets a stack turn its job into a service of the same name, or the reverse. The caller holds the lock, and installs the new one next.
 *
 * Only files are removed here, because another master may have started the new one already. The leading launcher ends the old tasks.
 */
import type { Host } from "../../runtime/system/ports";
import { readService } from "../model/declared";
import { scaleFile } from "../model/scale";
import { installRoutes } from "../routes/service-routes";
import { canaryFile } from "../canary/record";
import { updateFile } from "../updates/records";
import { type Context, Failure } from "./command";
import { dropJob, removeJobFiles } from "./jobs/remove-job";
import { isOwn, type Kind, otherOwner, type Owner, readClaims } from "./owners";
import {
  awaitedRoutesFile,
  isJob,
  stoppedFile,
  previousFile,
  unstartedFile,
  wantedFile,
  wantedReplicas,
} from "./services/service-files";
import { dropService, hasJob } from "./services/remove-services";

/** Whether a stack is the only one that has a name as this kind. */
export function ownsAs(host: Host, name: string, kind: Kind, owner: Owner | undefined): boolean {
  const claims = readClaims(host, name);
  return (
    owner !== undefined &&
    claims.some((claim) => claim.kind === kind && isOwn(owner, claim)) &&
    otherOwner(claims, owner, kind) === undefined
  );
}

/** Removes the job of this name, if there is one. It fails if that is not the stack's own. */
export async function giveUpJob(context: Context, name: string, owner: Owner | undefined): Promise<void> {
  if (hasJob(context, name) && ownsAs(context, name, "job", owner)) {
    await dropJob(context, name);
    await removeJobFiles(context, name);
  } else if (isJob(context, name))
    throw new Failure(
      `${name} is a job on this cluster; remove it and deploy, or give the task another name`,
    );
}

/** The same for a service. */
export async function giveUpService(context: Context, name: string, owner: Owner | undefined): Promise<void> {
  if (readService(context, name).installed.length === 0) return;
  if (!ownsAs(context, name, "service", owner))
    throw new Failure(
      `${name} is a service on this cluster; remove it and deploy, or give the job another name`,
    );
  await clearService(context, name);
}

/** Removes the files that only services have. Afterwards, this master starts no more tasks of it. */
export async function clearService(context: Context, name: string): Promise<void> {
  const service = readService(context, name);
  for (const replica of wantedReplicas(context, name)) context.files.remove(wantedFile(context, replica));
  for (const fileOf of [
    awaitedRoutesFile,
    canaryFile,
    previousFile,
    stoppedFile,
    unstartedFile,
    scaleFile,
    updateFile,
  ])
    context.files.remove(fileOf(context, name));
  await installRoutes(context, name);
  await dropService(context, service);
}
