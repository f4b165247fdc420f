import type { Host } from "../../../runtime/system/ports";
import { handOverFile } from "../../hand-over/files";
import { jobFile } from "../../jobs/job-files";
import { amendmentFile } from "../../model/amendment";
import { canaryFile } from "../../canary/record";
import { readService, servedFile, type Service } from "../../model/declared";
import { noteRemoval, versionOf } from "../../model/removals";
import { scaleFile } from "../../model/scale";
import { formerSharersFile } from "../../model/sharers";
import { pruneArchives } from "../../model/task-files";
import { installRoutes } from "../../routes/service-routes";
import { followRoutes } from "../../traffic/rules-file";
import { awaitedFile, updateFile } from "../../updates/records";
import { withTaskLock, type Command, type Context, Failure, requireName } from "../command";
import { awaitAllGone, stillRuns } from "../ending";
import { removeJob } from "../jobs/remove-job";
import { type Kind, removalOf, writeClaims } from "../owners";
import {
  awaitedRoutesFile,
  outgoingFile,
  stoppedFile,
  previousFile,
  unstartedFile,
  wantedFile,
  wantedReplicas,
} from "./service-files";
import { logStopped, removeDefinitions } from "./stop-task";

/**
 * Stops every replica of services, and removes their files here. Succeeds if nothing of them is left. A failure with one does not keep
 * the others from being removed. It does not ask which stack owns them.
 */
export const removeTasksCommand: Command = {
  usage: "NAME...",
  accepts: (args) => args.length >= 1,
  async run(context, args) {
    // Sorted, so that two of these commands never wait for each other's locks.
    const names = [...new Set(args.map((name) => requireName(name)))].sort();
    // Terraform removes both kinds by one resource.
    const jobs = names.filter((name) => hasJob(context, name));
    const services = names.filter((name) => !jobs.includes(name));
    const results = await Promise.allSettled([
      ...jobs.map((job) => removeJob(context, job)),
      withTaskLocks(context, services, () => removeServices(context, services)),
    ]);
    const errors = results.flatMap((result) =>
      result.status === "rejected" ? [result.reason as Error] : [],
    );
    failWith(context, errors);
  },
};

/** Also one that is half removed. */
export function hasJob(host: Host, name: string): boolean {
  return host.files.exists(jobFile(host, name, "json"));
}

export function kindOf(host: Host, name: string): Kind {
  return hasJob(host, name) ? "job" : "service";
}

function withTaskLocks(
  context: Context,
  names: readonly string[],
  change: () => Promise<void>,
): Promise<void> {
  return names.reduceRight((inner, name) => () => withTaskLock(context, name, inner), change)();
}

/** The caller holds their locks. */
export async function removeServices(context: Context, names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const stopped: string[] = [];
  for (const name of names) stopped.push(...(await dropService(context, readService(context, name))));
  const left = await awaitAllGone(context, names);
  logStopped(context, stopped);

  const leftOf = Map.groupBy(left ?? [], ({ service }) => service);
  const errors: Failure[] = [];
  for (const name of names) {
    const frameworks = leftOf.get(name)?.map(({ framework }) => framework);
    if (frameworks !== undefined) errors.push(new Failure(stillRuns(name, frameworks)));
    else if (left === undefined && wantedReplicas(context, name).length > 0)
      errors.push(new Failure(`${mayStillRun(name)}; destroy again when one does`));
    else {
      if (left === undefined)
        context.log(
          `${name} was not installed on this master, and no leading master answers, so it may run elsewhere`,
        );
      await forget(context, name);
    }
  }
  failWith(context, errors);
}

/** Afterwards, this master starts no more tasks of a service. Returns the ids of its definitions. */
export async function dropService(context: Context, service: Service): Promise<string[]> {
  const { name, installed } = service;
  noteRemoval(
    context,
    name,
    installed.map(({ generation }) => generation),
    removalOf(context, name, versionOf(service)),
  );
  const tasks = installed.map(({ id }) => id);
  await removeDefinitions(context, name, tasks);
  return tasks;
}

export function mayStillRun(name: string): string {
  return `${name} was stopped on this master, but no leading master answers, so it may still run elsewhere`;
}

/** These files go last: after a failure, the next try sees that the service was wanted here. */
async function forget(context: Context, name: string): Promise<void> {
  for (const replica of wantedReplicas(context, name)) context.files.remove(wantedFile(context, replica));
  await followRoutes(context);
  await installRoutes(context, name);
  for (const fileOf of [
    amendmentFile,
    awaitedFile,
    awaitedRoutesFile,
    outgoingFile,
    formerSharersFile,
    handOverFile,
    previousFile,
    stoppedFile,
    unstartedFile,
    scaleFile,
    servedFile,
    updateFile,
    canaryFile,
  ])
    context.files.remove(fileOf(context, name));
  pruneArchives(context, name);
  writeClaims(context, name, []);
  await context.launcher.reload(name);
}

/** Logs all errors but the last, which it throws. */
function failWith(context: Context, errors: readonly Error[]): void {
  for (const { message } of errors.slice(0, -1)) context.log(message);
  const last = errors.at(-1);
  if (last !== undefined) throw last;
}
