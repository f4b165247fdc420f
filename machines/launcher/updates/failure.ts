/** Handles a failed update. The master that has seen it decides, and the others follow that decision. */
import type { Aftermath, FailureReport, RollbackDecision } from "../../protocol/requests/deploys";
import { hasFailed, readCanary } from "../canary/record";
import { CANARY_FAILED } from "../canary/text";
import { withTaskLock, type Context } from "../commands/command";
import { noteFailure } from "../commands/images/note-failure";
import { isChangedAfter } from "../commands/services/wanted";
import { readService } from "../model/declared";
import { readArchive } from "../model/task-files";
import { awaitingRoutes } from "../routes/versions";
import { undoDeploy } from "./application";
import { readUpdate, writeUpdate } from "./records";
import { previousVersion, returnTo, rollbackBlocker } from "./rollback";
import { currentUpdate, wantedDefinitions } from "./service";

/** Seconds for which a rollback waits until the deploy has undone its uploads. The old version needs its files, which no master has. */
const UNDO_UPLOADS_SEC = 45;

export interface FailedUpdate {
  readonly name: string;
  readonly generation: number;
  readonly reason: string;
  /** Whether a deploy gets the decision. */
  readonly hasDeploy?: boolean;
}

/** Decides about a failed update, and rolls it back on this master if it may, together with its application. */
export async function evaluateFailure(context: Context, failed: FailedUpdate): Promise<RollbackDecision> {
  const { name, generation } = failed;
  const decision = await withTaskLock(context, name, () => evaluateService(context, failed));
  const update = readUpdate(context, name);
  const isPostponed = update?.dueAt !== undefined && update.cause === undefined;
  if (update?.generation !== generation || update.application === undefined || isPostponed) return decision;
  const blocker = decision.kind === "stays" ? decision.obstacle : undefined;
  return { ...decision, others: await undoDeploy(context, update.application, name, update.deploy, blocker) };
}

async function evaluateService(context: Context, failed: FailedUpdate): Promise<RollbackDecision> {
  const { name, generation, reason } = failed;
  const [service, canary] = [readService(context, name), readCanary(context, name)];
  const cause = canary?.generation === generation && hasFailed(canary) ? CANARY_FAILED : undefined;
  const common = { generation, others: [], ...(cause && { cause }) };
  const definitions = wantedDefinitions(context, service);
  if (isChangedAfter(service, generation)) {
    // The deploy may have lost its connection, and ask again.
    const last = readUpdate(context, name);
    if (last?.generation !== generation || !last.failure || isChangedAfter(service, generation + 1))
      return { ...common, kind: "overtaken" };
    const archive = readArchive(context, name, definitions[0]);
    return { ...common, kind: "returns", version: { definitions, archive, routes: last.routes } };
  }
  const blocker = await rollbackBlocker(context, service);
  if (blocker !== undefined) return { ...common, kind: "stays", obstacle: blocker };

  const [version, update] = [previousVersion(context, service, generation), currentUpdate(context, service)];
  if (version === undefined) return { ...common, kind: "returns" };
  const hasNewUploads = version.definitions[0]?.spec?.uploads !== definitions[0]?.spec?.uploads;
  if (hasNewUploads && failed.hasDeploy && update !== undefined) {
    writeUpdate(context, name, { ...update, failure: reason, dueAt: context.clock.now() + UNDO_UPLOADS_SEC });
    await context.launcher.reload(name);
  } else await returnTo(context, service, version, generation, { cause, failure: reason });
  return { ...common, kind: "returns", version };
}

/** Follows the decision of any master, this one included. A job or an installation that has failed has none. */
export async function followFailure(
  context: Context,
  { name, application, verdict: decision }: FailureReport,
): Promise<Aftermath> {
  const version = decision?.kind === "returns" ? decision.version : undefined;
  let startsPrevious = false;
  if (decision === undefined || version === undefined) await noteFailure(context, name, decision?.generation);
  else
    startsPrevious = await withTaskLock(context, name, () =>
      returnTo(context, readService(context, name), version, decision.generation, decision),
    );
  const blocker = decision?.kind === "stays" ? decision.obstacle : undefined;
  const others =
    application && (await undoDeploy(context, application.name, name, application.deploy, blocker));
  const undoesRoutes = startsPrevious && awaitingRoutes(context).includes(name);
  return { startsPrevious, ...(undoesRoutes && { undoesRoutes }), others: others ?? [] };
}
