/** Updates the services of an application as a whole. Each master does the same with its own files. */
import { PARTIAL_DEPLOY } from "../../../lib/contracts/deploy-id";
import type { ApplicationDeploy } from "../../../lib/contracts/deploy-options";
import type { Fate } from "../../protocol/requests/deploys";
import type { Host } from "../../runtime/system/ports";
import { withTaskLock, type Context, Failure, withNamedLock } from "../commands/command";
import { outgoingServices } from "../commands/services/outgoing";
import { isJob, unstartedFile } from "../commands/services/service-files";
import { hasCompleted, readService, type Service } from "../model/declared";
import {
  type ApplicationUpdate,
  readApplication,
  readUpdate,
  type ServiceUpdate,
  updateFile,
  writeApplication,
  writeUpdate,
} from "./records";
import { rollbackBlocker } from "./rollback";
import {
  continueUpdate,
  currentUpdate,
  repeatUpdate,
  requireNoFailure,
  undoUpdate,
  wantedDefinitions,
  writesToVolume,
} from "./service";
import { SLOW_SEC, slowStarter } from "./slow-start";

type Deploy = Pick<ApplicationUpdate, "deploy" | "versions">;

const withApplicationLock = <T>(host: Host, name: string, change: () => Promise<T>): Promise<T> =>
  withNamedLock(host, `${name}.application`, change);

/**
 * Begins a deploy unless it has begun, and repeats the updates that an earlier one has undone.
 *
 * @param next the service that is about to be installed, or the job that is about to run
 * @throws Failure if that is a job, and the deploy has been undone
 */
export function beginDeploy(
  context: Context,
  { name: application, deploy, versions }: ApplicationDeploy,
  next: string | undefined,
): Promise<void> {
  return withApplicationLock(context, application, async () => {
    const names = Object.keys(versions);
    let whole = readApplication(context, application);
    if (whole?.deploy !== deploy) {
      const removed = [...(whole?.removed ?? []), ...Object.keys(whole?.versions ?? {})].filter(
        (name) => !names.includes(name) && name !== whole?.failed,
      );
      const unfinished = whole && continues({ deploy, versions }, whole) ? whole.deploy : undefined;
      for (const [name, version] of Object.entries(versions))
        await withTaskLock(context, name, async () => {
          if (unfinished !== undefined) continueUpdate(context, name, unfinished, deploy);
          if (name !== next) await repeatUpdate(context, name, version, deploy);
        });
      const jobs = whole?.jobs.filter((name) => name !== whole?.failed) ?? [];
      whole = { deploy, versions, removed, jobs, added: whole?.added, deferred: whole?.deferred };
      writeApplication(context, application, whole);
    }
    if (next === undefined) return;
    if (whole.deferred?.[next] !== undefined) {
      whole = { ...whole, deferred: { ...whole.deferred, [next]: undefined } };
      writeApplication(context, application, whole);
    }
    if (names.includes(next)) return noteService(context, application, whole, next);
    if (!isJob(context, next)) return;
    requireNoFailure(context, next, application);
    writeApplication(context, application, { ...whole, jobs: [...new Set([...whole.jobs, next])] });
  });
}

/** Leaves the wait for a service's health to later provisioners. Terraform counts it as deployed, so masters must undo and repeat it. */
export function deferWait(host: Host, application: string, name: string, limitSec: number): Promise<void> {
  return withApplicationLock(host, application, async () => {
    const whole = readApplication(host, application);
    if (whole === undefined) return;
    writeApplication(host, application, { ...whole, deferred: { ...whole.deferred, [name]: limitSec } });
    await withTaskLock(host, name, async () => {
      const update = currentUpdate(host, readService(host, name));
      if (update !== undefined) writeUpdate(host, name, { ...update, isRepeated: true });
    });
  });
}

/** Whether a deploy takes over the updates that the last one has left, as after Ctrl-C. A deploy of named services stands alone. */
function continues({ deploy, versions }: Deploy, last: Deploy): boolean {
  if ([deploy, last.deploy].some((id) => id.startsWith(PARTIAL_DEPLOY))) return false;
  return Object.keys(versions).every((name) => last.versions[name] === versions[name]);
}

/** Notes a service that may be a migration. Most servers of a Compose file may complete too, so only a completion shows that. */
function noteService(host: Host, application: string, whole: ApplicationUpdate, name: string): void {
  const { installed } = readService(host, name);
  const including = (names: readonly string[] = []): string[] => [...new Set([...names, name])];
  if (installed.length === 0 || host.files.exists(unstartedFile(host, name)))
    writeApplication(host, application, { ...whole, added: including(whole.added) });
  else if (whole.failed === undefined && installed.some(hasCompleted))
    writeApplication(host, application, { ...whole, jobs: including(whole.jobs) });
}

export function requireNotUndone(host: Host, name: string): void {
  const { undone, cause } = readUpdate(host, name) ?? {};
  if (undone) throw new Failure(`${name} was rolled back, because ${cause}; fix that, and deploy again`);
}

/**
 * Forgets the previous versions, with their secrets.
 *
 * @throws Failure if the masters have undone an update while no provisioner was waiting for it
 */
export function endDeploy(host: Host, application: string): Promise<void> {
  return withApplicationLock(host, application, async () => {
    const whole = readApplication(host, application);
    if (whole === undefined) return;
    const names = Object.keys(whole.versions);
    for (const name of names) requireNotUndone(host, name);
    for (const name of names)
      await withTaskLock(host, name, async () => host.files.remove(updateFile(host, name)));
    writeApplication(host, application, { ...whole, jobs: [], added: [], removed: [], deferred: undefined });
  });
}

/**
 * Rolls back the other services that a deploy has updated, where that is safe. It leaves the failed one to the caller. A wait may
 * outlive its interrupted deploy, so nothing happens once another deploy has begun.
 *
 * @param knownBlocker why the failed one keeps its new version, if another master has found that
 */
export function undoDeploy(
  context: Context,
  application: string,
  failed: string,
  deploy: string | undefined,
  knownBlocker?: string,
): Promise<Fate[]> {
  return withApplicationLock(context, application, async () => {
    const whole = readApplication(context, application);
    if (whole === undefined || whole.deploy !== deploy) return [];
    const own = await withTaskLock(context, failed, () => giveUp(context, failed, whole, knownBlocker));
    if (whole.failed !== undefined && whole.failed !== failed) return own;
    const common =
      own.length > 0
        ? `${failed} cannot roll back`
        : (commonBlocker(context, whole, failed) ?? (await startBlocker(context, whole, failed)));
    if (common === undefined) writeApplication(context, application, { ...whole, failed });
    // An update that the masters have repeated has no other provisioner that would undo it.
    const isLeft = own.length > 0 || !readUpdate(context, failed)?.isRepeated;
    const others = Object.keys(whole.versions).filter((name) => name !== failed || !isLeft);
    const returns = others.map((name) =>
      withTaskLock(context, name, async (): Promise<Fate[]> => {
        const service = readService(context, name);
        const update = currentUpdate(context, service);
        if (update?.deploy !== whole.deploy || !update.hasServed) return [];
        let blocker = name === failed ? undefined : (common ?? ownBlocker(context, service, update));
        if (blocker === undefined && !(await undoUpdate(context, service, update, `${failed} has failed`)))
          blocker = "its files are damaged on a master";
        return [{ name, limitSec: update.limitSec, obstacle: blocker }];
      }),
    );
    return [...own, ...(await Promise.all(returns)).flat()];
  });
}

/** Terraform repeats the update of a service that has failed, so the masters must not. The result is empty unless it cannot roll back. */
async function giveUp(
  context: Context,
  name: string,
  { deploy }: ApplicationUpdate,
  knownBlocker: string | undefined,
): Promise<Fate[]> {
  const [service, update] = [readService(context, name), readUpdate(context, name)];
  if (update?.deploy !== deploy) return [];
  if (update.undone !== undefined && !update.isRepeated)
    writeUpdate(context, name, { ...update, undone: undefined });
  if (currentUpdate(context, service) === undefined) return [];
  const blocker = knownBlocker ?? (await rollbackBlocker(context, service));
  return blocker === undefined ? [] : [{ name, limitSec: update.limitSec, obstacle: blocker }];
}

function commonBlocker(host: Host, whole: ApplicationUpdate, failed: string): string | undefined {
  const { jobs, added = [], removed, versions, deploy } = whole;
  const completed = Object.keys(versions).filter(
    (name) =>
      (added.includes(name) || readUpdate(host, name)?.deploy === deploy) &&
      readService(host, name).installed.some(hasCompleted),
  );
  const job = [...jobs, ...completed].find((name) => name !== failed);
  if (job !== undefined) return `${job} may have migrated the data`;
  const gone = removed.find((name) => !outgoingServices(host).includes(name));
  return gone && `the previous one may need ${gone}, which is removed`;
}

/** The service that has failed may only have lacked the tables that another one is still creating. */
async function startBlocker(
  context: Context,
  whole: ApplicationUpdate,
  failed: string,
): Promise<string | undefined> {
  const wanted = Object.keys(whole.versions)
    .filter((name) => name !== failed && readUpdate(context, name)?.deploy === whole.deploy)
    .flatMap((name) => readService(context, name).wanted);
  const { tasks } = await context.launcher.view(context.periods.VIEW_SEC);
  const slow = slowStarter(tasks, wanted, context.clock.now(), SLOW_SEC);
  return slow && `${slow.service} does not listen yet, and may be migrating the data`;
}

/** A service with a writable volume stays even if it is not healthy yet, because it may be converting its data. */
function ownBlocker(host: Host, service: Service, { before }: ServiceUpdate): string | undefined {
  const [definition] = wantedDefinitions(host, service);
  const doubt = service.hasPrevious ? "; it still rolls back if it fails itself" : "";
  if (writesToVolume(definition)) return `that version may have written to its volume${doubt}`;
  const hasNewFiles = before[0]?.spec?.uploads !== definition?.spec?.uploads;
  return hasNewFiles ? `it mounts uploaded files${doubt}` : undefined;
}
