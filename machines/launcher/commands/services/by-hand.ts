/** The requests with which users stop, start and restart a service. */
import { isName } from "../../../runtime/model/ids";
import type { Host } from "../../../runtime/system/ports";
import { type Handler, Refusal } from "../../api/handler";
import { jobFile, statusFiles } from "../../jobs/job-files";
import { revokeCompletion } from "../../model/completion";
import { leads, readService } from "../../model/declared";
import { stopFileText, readStop } from "../../model/stop";
import { readScale, writeScale } from "../../model/scale";
import { choiceOf } from "../../scaling/choices";
import { withTaskLock, Failure, requireName } from "../command";
import { awaitGone, awaitShutdown, endIfLeading, stillRuns } from "../ending";
import { markRestart } from "./proven-mark";
import { isJob, stoppedFile, requireCurrent, requireUndamaged, unstartedFile } from "./service-files";
import { mayStillRun } from "./remove-services";
import { startTasks } from "./wanted";

const unknown = (what: string): Failure =>
  new Refusal("not-installed", `${what}: this master has no definition of it; deploy it`);

const stoppedFileOf = (host: Host, name: string): string =>
  isJob(host, name) ? jobFile(host, name, "stopped") : stoppedFile(host, name);

function isStoppedByHand(host: Host, name: string): boolean {
  const stop = readStop(host, stoppedFileOf(host, name));
  return stop !== undefined && stop.cause === undefined;
}

export const stopService: Handler<"stop"> = {
  async run(context, { name: given, cause }) {
    const name = requireName(given);
    const isInstalled = () => isJob(context, name) || readService(context, name).installed.length > 0;
    await withTaskLock(context, name, async () => {
      if (isInstalled()) {
        if (cause === undefined || !isStoppedByHand(context, name))
          context.files.write(stoppedFileOf(context, name), stopFileText({ at: context.clock.now(), cause }));
        await context.launcher.reload(name);
      }
      const left = await awaitGone(context, name);
      if (left === undefined) throw new Failure(mayStillRun(name));
      if (left.length > 0) throw new Failure(stillRuns(name, left));
    });
    // A grace period can be long, so this wait locks nobody out.
    await awaitShutdown(context, name);
    if (isInstalled() && !context.files.exists(stoppedFileOf(context, name)))
      throw new Failure(
        `a deploy or start has started ${name} meanwhile; to stop it, run this command again`,
      );
  },
};

export const startService: Handler<"start"> = {
  // Jobs, scales and new routes have files that the launcher's process may be unable to change.
  isHosted: (host, { name }) =>
    isName(name) &&
    !isJob(host, name) &&
    readScale(host, name)?.replicas !== 0 &&
    !host.files.exists(unstartedFile(host, name)),
  async run(context, { name: given, isRestart, isOfOperation }) {
    const name = requireName(given);
    return withTaskLock(context, name, async () => {
      if (isOfOperation && isStoppedByHand(context, name)) return { staysStopped: true };
      if (isJob(context, name)) {
        context.files.remove(jobFile(context, name, "stopped"));
        context.files.remove(statusFiles(context).refusal(name));
        await context.launcher.reload(name);
        return undefined;
      }
      const service = readService(context, name);
      const { scale } = service;
      const tasks = service.installed.map(({ id }) => id);
      if (tasks.length === 0) throw unknown(name);
      // A restart begins here, and must be refused before any master ends a task.
      if (!service.isStopped) requireCurrent(context, service.wanted, await context.launcher.view(0, name));
      if (scale?.replicas === 0 && !isOfOperation)
        writeScale(context, name, {
          ...scale,
          ...choiceOf(service, scale.declared, context.clock.now(), "it was started by hand"),
        });
      // Commands such as `restore` stop a service and start it again. That must not repeat a failed one-off task.
      await startTasks(context, name, tasks, isRestart || !service.isStopped);
      return undefined;
    });
  },
};

export const restartReplica: Handler<"restart-replica"> = {
  async run(context, { replica: given }) {
    const replica = requireName(given);
    const name = replica.replace(/-[^-]*$/, "");
    await withTaskLock(context, name, async () => {
      const service = readService(context, name);
      requireUndamaged(service);
      const own = service.installed.filter((one) => one.replica === replica);
      if (own.length === 0) throw unknown(replica);
      const before = await context.launcher.view(0, name);
      requireCurrent(context, service.wanted, before);
      const why = "it was restarted by hand";
      const view = await endIfLeading(context, name, (task) => task.replica === replica, why);
      if (leads(context, view)) for (const { id } of own) revokeCompletion(context, id);
      if (view.leader === undefined)
        context.log(`no leading master answers, so this master has not ended ${replica}`);
      markRestart(context, service, replica, before);
      // The launcher has seen the end by now, which must not count as a failure.
      await context.launcher.reload(
        name,
        own.map(({ id }) => id),
      );
    });
  },
};
