/** The requests with which a deploy updates a service, or an application as a whole. */
import type { ApplicationDeploy } from "../../../lib/contracts/deploy-options";
import type { DeployRequests, PendingService } from "../../protocol/requests/deploys";
import type { Host } from "../../runtime/system/ports";
import type { Handlers } from "../api/handler";
import { withTaskLock, leadsNow, requireName } from "../commands/command";
import { awaitService, waitIsHosted } from "../commands/reports/await-service";
import { nextGeneration } from "../commands/services/next-generation";
import { stoppedFile } from "../commands/services/service-files";
import { readService } from "../model/declared";
import { newestPin } from "../pins/current";
import { recordRepetitions } from "../releases/record";
import { beginDeploy, deferWait, endDeploy, requireNotUndone } from "./application";
import { followFailure, evaluateFailure } from "./failure";
import { markAwaited, readApplication, readUpdate } from "./records";
import { previousVersion } from "./rollback";

type Names =
  "begin-provisioner" | "await-update" | "previous-version" | "report-failure" | "defer-wait" | "end-update";

const isHosted = (): boolean => true;

export const UPDATE_HANDLERS: Handlers<Pick<DeployRequests, Names>> = {
  "begin-provisioner": {
    isHosted,
    async run(context, { name, application, isService, by }) {
      if (name !== undefined) requireName(name);
      if (application !== undefined) {
        for (const one of [application.name, ...Object.keys(application.versions)]) requireName(one);
        await beginDeploy(context, application, name);
        await recordRepetitions(context, Object.keys(application.versions), by);
      }
      return {
        pending: application === undefined ? [] : pendingIn(context, application),
        generation: isService ? await nextGeneration(context, requireName(name)) : undefined,
        pin: name === undefined ? undefined : newestPin(context, name),
        isLeading: await leadsNow(context),
      };
    },
  },
  "await-update": {
    isHosted: waitIsHosted,
    async run(context, wait, emit) {
      const name = requireName(wait.name);
      const generation = wait.generation ?? readService(context, name).wanted[0]?.declaredAt ?? 0;
      const result = await awaitService(context, { ...wait, generation }, emit, () =>
        markAwaited(context, name),
      );
      if (result.outcome !== "failed") return result;
      const failed = { name, generation, reason: result.reason, hasDeploy: await context.pause(0) };
      return { ...result, verdict: await evaluateFailure(context, failed) };
    },
  },
  "previous-version": {
    isHosted,
    run: (context, { name, generation }) =>
      withTaskLock(context, requireName(name), async () =>
        previousVersion(context, readService(context, name), generation),
      ),
  },
  "report-failure": {
    isHosted,
    run(context, report) {
      for (const name of [report.name, report.application?.name ?? report.name]) requireName(name);
      return followFailure(context, report);
    },
  },
  "defer-wait": {
    isHosted,
    run: (context, { name, application, limitSec }) =>
      deferWait(context, requireName(application), requireName(name), limitSec),
  },
  "end-update": {
    isHosted,
    async run(context, { application, only }) {
      if (only === undefined) await endDeploy(context, requireName(application));
      for (const name of only ?? []) requireNotUndone(context, requireName(name));
    },
  },
};

function pendingIn(host: Host, application: ApplicationDeploy): PendingService[] {
  const { deferred = {} } = readApplication(host, application.name) ?? {};
  return Object.entries(application.versions).flatMap(([name, version]): PendingService[] => {
    if (host.files.exists(stoppedFile(host, name))) return [];
    const [limitSec, update] = [deferred[name], readUpdate(host, name)];
    if (limitSec !== undefined) return [{ name, limitSec, why: "deferred" }];
    const isRepeated = update?.isRepeated && update.version === version && update.cause === undefined;
    return isRepeated ? [{ name, limitSec: update.limitSec, why: "repeated" }] : [];
  });
}
