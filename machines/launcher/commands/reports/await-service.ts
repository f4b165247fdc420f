import type { UpdateWait } from "../../../protocol/requests/deploys";
import type { ServiceWait, WaitEvent, WaitResult } from "../../../protocol/requests/waits";
import type { Task, View } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { AwaitedCanary } from "../../canary/awaited";
import { runsElsewhere } from "../../completions/rules";
import { leftDownFile } from "../../hand-over/files";
import { readCompletion } from "../../model/completion";
import { readDefinition, readService, type Wanted } from "../../model/declared";
import { firstOvertaken } from "../../model/missed-update";
import { readRecord, type TaskRecord } from "../../model/record";
import { readScale } from "../../model/scale";
import { droppedOf, targetOf } from "../../protection/refusals";
import { routesFile } from "../../routes/service-routes";
import { wantedRoutes } from "../../routes/versions";
import { eagerSecOf } from "../../services/check-retries";
import { AwaitedUpdate, WaitEnd } from "../../updates/awaited";
import { imageCheckText } from "../../updates/slow-start";
import { type Context, Failure, requireName } from "../command";
import { endFrameworks } from "../ending";
import { shortages } from "../jobs/job-capacity";
import { awaitRoutes } from "../routes/await-routes";
import { takeProvenMark } from "../services/proven-mark";
import { awaitedRoutesFile, requireCurrent } from "../services/service-files";
import { isHopeless } from "./crash-loop";
import { type Progress, progressOf, Stability, type Standing } from "./progress";
import { lastEnd, missingImage, refusalOfImage, reportOn } from "./report";

const COMPLETED: Standing = {
  state: "completed",
  text: "has completed: it exited with 0, and does not start again",
};
const QUEUED: Standing = { state: "queued", text: "is queued for the update" };

const servesNothing = (name: string): string =>
  "it has exited with 0, so nothing serves its routes or published ports; keep it in the foreground, or remove those. " +
  `To run it again: npx cdktf-mesos restart ${name}`;

/**
 * The polling interval, and the maximum age of a view. A deploy waits for many services at once. Until all replicas are healthy, a late
 * view costs no time, because they must then stay so for longer than this.
 */
const FAR_SEC = 0.5;
const NEAR_SEC = 0.2;

/** Failures in a row after which the cause is shown. A single one is common while another service starts. */
const TOLD_FAILURES = 2;

type Emit = (event: WaitEvent) => void;

/** The state of certificates, and the records of a replaced master, belong to another user. */
export function waitIsHosted(host: Host, { name }: ServiceWait): boolean {
  const isRouted = [routesFile, awaitedRoutesFile].some((fileOf) => host.files.exists(fileOf(host, name)));
  return !isRouted && host.files.list(host.paths.handOver).length === 0;
}

/**
 * Waits until every replica of one service runs as this host wants it or has completed, whichever master launched it, or reports why it does not.
 *
 * @param onLook is called before each look at the tasks
 */
export async function awaitService(
  context: Context,
  wait: UpdateWait,
  emit: Emit,
  onLook = (): void => undefined,
): Promise<WaitResult> {
  requireName(wait.name);
  try {
    return { outcome: await untilServed(context, wait, emit, onLook) };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const { outcome, message, report, isRefused } =
      error instanceof WaitEnd ? error : new WaitEnd("failed", error.message);
    return outcome === "started"
      ? { outcome, text: message }
      : { outcome, reason: message, report, isRefused };
  }
}

async function untilServed(
  context: Context,
  wait: UpdateWait,
  emit: Emit,
  onLook: () => void,
): Promise<"running" | "left-down"> {
  const { name } = wait;
  const service = readService(context, name);
  const { wanted: all, scale } = service;
  const wanted = all.slice(0, scale?.replicas);
  if (all.length === 0) throw new Failure("this master has no definition of it; deploy again");
  if (context.files.read(leftDownFile(context, name)) === `${all[0]?.declaredAt}`) return "left-down";
  const update = new AwaitedUpdate(context, service, wait);
  const proven = takeProvenMark(context, service);
  const canary = new AwaitedCanary(context, service, wait.generation !== undefined, emit);
  const stableSec = await new Wait(context, name, all, wait.limitSec, update, proven, emit).untilStarted(
    onLook,
    canary,
  );
  const isRouted = wanted.length > 0 && wantedRoutes(context, name).routes !== undefined;
  if (stableSec !== undefined)
    emit({
      kind: "stable",
      awaitsRouters: isRouted,
      text: `${name} has been TASK_RUNNING for ${stableSec} s`,
    });
  if (isRouted && completedAmong(context, wanted).size === wanted.length)
    throw new Failure(servesNothing(name));
  await update.confirm();
  // A failure here must not roll back a service that runs.
  for (const { text } of await shortages(context, { beside: name }).catch(() => []))
    emit({ kind: "no-room", text: `warning: ${text}` });
  if (isRouted) await awaitRoutes(context, name, emit);
  return "running";
}

/** @param tasks may show a restart of which only the leader knows so far */
function completedAmong(
  context: Context,
  wanted: readonly Wanted[],
  tasks: readonly Task[] = [],
): Set<string> {
  const completed = wanted.filter((one) => {
    const last = readCompletion(context, one.id);
    return last?.holds && !runsElsewhere(one, last.framework, tasks);
  });
  return new Set(completed.map(({ replica }) => replica));
}

/** The records of the replicas that do not run as wanted. */
type Records = ReadonlyMap<Wanted, TaskRecord>;

class Wait {
  private readonly stableSec: number;
  private readonly isEager: boolean;
  /** The last state that was logged, by replica. */
  private readonly logged = new Map<string, string>();
  /** When the output of a failed task may be searched for its cause again. That asks the agent, so it is done less often. */
  private searchAt = 0;
  /** The failures of each replica when the wait began. Those do not show whether its image is still missing. */
  private readonly earlierFailures = new Map<string, number>();
  private hasToldEnd = false;
  /** The replicas that are not spare. That may change during the wait. */
  private wanted: readonly Wanted[] = [];

  constructor(
    private readonly context: Context,
    private readonly name: string,
    private all: readonly Wanted[],
    private readonly timeoutSec: number,
    private readonly update: AwaitedUpdate,
    /** The tasks whose version was healthy until the `restart` or `scale` that this wait follows. */
    private readonly proven: readonly string[],
    private readonly emit: Emit,
  ) {
    const { CHECKED_SEC, STABLE_SEC } = context.periods;
    const haveChecks = all.every(({ id }) => readDefinition(context, id)?.health_check !== undefined);
    this.stableSec = haveChecks ? Math.min(CHECKED_SEC, STABLE_SEC) : STABLE_SEC;
    const first = all[0] && readDefinition(context, all[0].id);
    this.isEager = first !== undefined && eagerSecOf(first) > 0;
  }

  /** Returns for how long it has watched the tasks run; undefined if they ran from the start. */
  public async untilStarted(onLook: () => void, canary: AwaitedCanary): Promise<number | undefined> {
    const { context, name } = this;
    const { clock, launcher } = context;
    const stability = new Stability(this.stableSec);
    let deadline = clock.elapsed() + this.timeoutSec;
    let mostRunning = 0;
    // An older view may show tasks that have been stopped since.
    let view = await launcher.view(0, name);
    for (let isFirst = true; ; isFirst = false) {
      onLook();
      this.update.requireOngoing(this.proven.length > 0);
      deadline = canary.extended(deadline, view, this.timeoutSec);
      const scale = readScale(context, name);
      // A colleague has scaled it up meanwhile.
      if (scale && scale.replicas > this.all.length) this.all = readService(context, name).wanted;
      const wanted = (this.wanted = this.all.slice(0, scale?.replicas));
      const completed = completedAmong(context, wanted, view.tasks);
      const progress = progressOf(wanted, view, clock.now(), context.periods, completed);
      if (wanted.length + progress.lacks.size === 0 && view.leader !== undefined) return undefined;
      const lacking = wanted.filter(({ replica }) => progress.lacks.has(replica));
      const running = wanted.length - lacking.length;
      if (running > mostRunning && lacking.length > 0)
        [mostRunning, deadline] = [running, clock.elapsed() + this.timeoutSec];
      const lacks = this.withQueued(progress.lacks, lacking);
      const stableSec = this.stableSecOf(progress);
      const decision = stability.evaluate(
        clock.elapsed(),
        deadline,
        progress.runs,
        clock.now() - progress.since,
        stableSec,
      );
      this.emitChanges(lacks, completed, isFirst ? "runs as declared" : "is TASK_RUNNING");
      if (decision === "done")
        return !isFirst && completed.size < wanted.length ? Math.min(stableSec, this.stableSec) : undefined;
      // The later version may have reached this master since the wait began.
      if (lacking.length > 0 && firstOvertaken(this.all, view.tasks, clock.now(), context.periods.STABLE_SEC))
        requireCurrent(context, readService(context, name).wanted, view);
      // The launcher ends spare replicas itself.
      await this.endSurplus(
        progress.surplus.filter(({ number }) => !scale || number > Math.max(scale.replicas, this.all.length)),
      );
      const records = new Map(lacking.map((want) => [want, readRecord(context, want.id)]));
      await this.failIfRefused(view, records);
      await this.update.preemptOutgoing(
        view,
        lacking.filter(({ replica }) => lacks.get(replica)?.state === "absent"),
      );
      this.update.leaveIfStarting(view, decision === "late");
      if (decision === "late") return this.failLate(view, lacks);
      await this.failIfCrashing(view, records, deadline);
      await this.tellRepeatedEnd(view, records, deadline);
      const pause = progress.isNear ? NEAR_SEC : FAR_SEC;
      await clock.sleep(Math.max(0.01, Math.min(pause, stability.secondsLeft(clock.elapsed()))));
      view = await launcher.view(pause, name);
    }
  }

  /** For how long these tasks must be healthy. */
  private stableSecOf({ since, startedAt }: Progress): number {
    const { context, proven, stableSec } = this;
    if (proven.length > 0 && proven.every((id) => readRecord(context, id).failures === 0))
      return Math.min(stableSec, context.periods.RESTARTED_SEC);
    // A program may listen at once, and crash while it goes on starting. An early check must not hide that.
    return this.isEager ? Math.max(stableSec, 2 * stableSec - Math.max(since - startedAt, 0)) : stableSec;
  }

  /** Distinguishes the replicas that the update has not reached yet. */
  private withQueued(
    lacks: ReadonlyMap<string, Standing>,
    lacking: readonly Wanted[],
  ): Map<string, Standing> {
    const marked = new Map(lacks);
    for (const { id, replica } of lacking.filter((one) => lacks.get(one.replica)?.state === "absent"))
      if (readRecord(this.context, id).isQueued) marked.set(replica, QUEUED);
    return marked;
  }

  private emitChanges(
    lacks: ReadonlyMap<string, Standing>,
    completed: ReadonlySet<string>,
    otherwise: string,
  ): void {
    for (const { replica } of this.wanted) {
      const { state, text } =
        lacks.get(replica) ??
        (completed.has(replica) ? COMPLETED : { state: "running" as const, text: otherwise });
      if (text !== this.logged.get(replica))
        this.emit({ kind: "replica", replica, state, of: this.wanted.length, text: `${replica} ${text}` });
      this.logged.set(replica, text);
    }
  }

  /** No launcher ends a replica of which it has no definition. One from a later deploy, which this wait does not know, must stay. */
  private async endSurplus(surplus: readonly Task[]): Promise<void> {
    const declaredAt = Math.max(...this.all.map((one) => one.declaredAt));
    const frameworks = surplus
      .filter(({ generation }) => generation <= declaredAt)
      .map((task) => task.framework);
    if (frameworks.length === 0) return;
    const { damaged, hasPrevious } = readService(this.context, this.name);
    // A damaged file may hide that a replica is wanted. During an update, the launcher decides when they end.
    if (damaged.length > 0 || hasPrevious) return;
    await endFrameworks(this.context, this.name, frameworks);
  }

  /** Waiting does not help if Mesos refuses a definition, AWS a secret, or the registry or the agent the image, as for a typo or a missing user. */
  private async failIfRefused(view: View, records: Records): Promise<void> {
    const { context } = this;
    for (const [want, { refusal, failures }] of records) {
      if (refusal !== undefined)
        throw new WaitEnd("failed", refusal, await reportOn(context, view, want), true);
      const earlier = Math.min(failures, this.earlierFailures.get(want.id) ?? failures);
      this.earlierFailures.set(want.id, earlier);
      if (failures === 0 || context.clock.elapsed() < this.searchAt) continue;
      this.searchAt = context.clock.elapsed() + context.periods.TICK_SEC;
      const missing = failures > earlier ? await missingImage(context, want) : undefined;
      const why = missing ?? (await refusalOfImage(context, view, want.hash));
      if (why !== undefined) return this.fail(view, want, why);
    }
  }

  /** Fails early if the new version keeps crashing, so that the masters can return to the previous version. */
  private async failIfCrashing(view: View, records: Records, deadline: number): Promise<void> {
    const { context, timeoutSec } = this;
    if (view.leader === undefined) return;
    const waitedSec = context.clock.elapsed() - (deadline - timeoutSec);
    for (const [want, record] of records) {
      const limits = { waitedSec, limitSec: timeoutSec, givesUp: this.update.givesUp };
      if (!isHopeless(context, want, record, view.tasks, limits)) continue;
      const serves = view.tasks.some(({ replica, isLive }) => isLive && replica === want.replica);
      const state = serves ? "still runs its old version" : "is down";
      const why = `${want.replica} ${state}, and its new version has failed ${record.failures} times in a row`;
      return this.fail(view, want, `${why}${this.droppedText()}`);
    }
  }

  /** The time limit is long, so the user learns early, and once, why a replica keeps ending. */
  private async tellRepeatedEnd(view: View, records: Records, deadline: number): Promise<void> {
    const { context } = this;
    const [want] = [...records].find(([, { failures }]) => failures >= TOLD_FAILURES) ?? [];
    if (want === undefined || this.hasToldEnd) return;
    this.hasToldEnd = true;
    const seconds = Math.max(Math.ceil(deadline - context.clock.elapsed()), 0);
    const lines = await lastEnd(context, view, want);
    if (lines.length > 0) lines.push(`${want.replica} keeps failing; retrying for up to ${seconds} s`);
    for (const line of lines) context.log(line);
  }

  /** Fails with all that is wrong, and a report on the first replica that is not as it should be. */
  private failLate(view: View, lacks: ReadonlyMap<string, Standing>): Promise<never> {
    const shown = this.wanted.find(({ replica }) => (lacks.get(replica) ?? QUEUED) !== QUEUED);
    const what = [...lacks]
      .filter(([, lack]) => lack !== QUEUED)
      .sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }))
      .map(([replica, { text }]) => `${replica} ${text}`)
      .join(", ");
    const goal = `wanted TASK_RUNNING and healthy for ${this.stableSec}s`;
    const unhealthy = view.tasks.find(({ imageCheck }) => imageCheck !== undefined);
    return this.fail(
      view,
      shown ?? this.wanted[0],
      `${what || "it does not stay healthy"} after ${this.timeoutSec}s, ${goal}${this.droppedText()}${unhealthy ? `; ${imageCheckText(unhealthy)}` : ""}`,
    );
  }

  private droppedText(): string {
    const dropped = droppedOf(this.context, this.name).map(targetOf).join(", ");
    return dropped === "" ? "" : `; its connections to ${dropped} were dropped`;
  }

  private async fail(view: View, shown: Wanted | undefined, why: string): Promise<never> {
    throw new WaitEnd("failed", why, shown && (await reportOn(this.context, view, shown)));
  }
}
