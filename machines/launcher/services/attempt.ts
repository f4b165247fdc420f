import type { DataGuard } from "../../../lib/contracts/fill-request";
import type { TaskInfo } from "../../runtime/model/definition";
import { fillId } from "../../runtime/model/ids";
import type { Leader } from "../../runtime/model/view";
import type { Launcher, LaunchRequest, LaunchResult, RunResult } from "../daemon/controller";
import { type Installed, needsOf, readDefinition } from "../model/declared";
import { hasCapacity } from "../model/capacity";
import { readVolumeUse, type VolumeUse } from "../model/volume-use";
import { pinned } from "../pins/pins";
import { dataGuardOf } from "../updates/data-guard";
import { withNextTry } from "./backoff";
import { withRetries } from "./check-retries";
import { withStoredSecrets } from "./preparation";
import type { Recorder } from "./recorder";
import { fillDefinition, forAgent, volumeRefusal, withMounts, withOwnImageVolumes } from "./volume-mounts";
import { notEnded, type VolumesBlocker, volumesBlocker } from "./volumes";

export type Outcome =
  | { readonly kind: "submitted"; readonly framework: string }
  /** Its volumes are not free. */
  | { readonly kind: "blocked"; readonly why: string }
  /** Delay of the next try, in addition to that in the record. */
  | { readonly kind: "over"; readonly pauseSec: number };

const OVER: Outcome = { kind: "over", pauseSec: 0 };

/** The executor of a task that has just ended is gone within moments. Its agent is asked again after each of these pauses, in seconds. */
const SOON = { tries: 30, seconds: 0.1 };

/** A longer wait for the task that fills volumes. Its executor is listed until the agent has deleted its image, which is slow under load. */
const CLEANUP = { tries: 120, seconds: 1 };

/** One try to start a task: its volumes are checked and filled, its secrets are fetched, and `mesos-execute` submits it. */
export class Attempt {
  private hasBegun = false;

  constructor(
    private readonly launcher: Launcher,
    private readonly task: Installed,
    private readonly recorder: Recorder,
    private readonly leader: Leader,
    private readonly isStillWanted: () => boolean,
  ) {}

  public async run(): Promise<Outcome> {
    const { launcher, task } = this;
    const { host } = launcher;
    const installed = readDefinition(host, task.id);
    // It has been removed or damaged since the rules saw it.
    if (installed === undefined) {
      launcher.reload(task.service);
      return OVER;
    }
    const definition = pinned(host, task.service, installed, launcher.view);
    if (!task.hasVolumes) return this.launchWithSecrets(definition);
    const use = readVolumeUse(host, task.service, definition);
    const rival = launcher.claims.rivalOf(task, use);
    if (rival !== undefined) return { kind: "blocked", why: notEnded(rival) };
    const placed = forAgent(withOwnImageVolumes(definition, task), use);
    const service = launcher.services.get(task.service);
    const guard = service && dataGuardOf(host, service, task.number, installed);
    return launcher.claims.during(
      task,
      use,
      async () =>
        (await this.prepareVolumes(placed, use, guard)) ?? this.launchWithSecrets(withMounts(placed)),
    );
  }

  private async launchWithSecrets(definition: TaskInfo): Promise<Outcome> {
    const { host } = this.launcher;
    const fetched = await withStoredSecrets(host, this.task.id, withRetries(host, definition));
    if ("problem" in fetched) return this.handleMissingSecret(fetched.problem);
    return this.launch(fetched.definition);
  }

  private async prepareVolumes(
    definition: TaskInfo,
    use: VolumeUse,
    guard?: DataGuard,
  ): Promise<Outcome | undefined> {
    const { launcher, task, recorder } = this;
    const { host } = launcher;
    const before = await this.volumesBlocker(use, 1);
    if (before !== undefined) return { kind: "blocked", why: before.why };
    const fill = JSON.stringify(fillDefinition(task, definition, guard));
    const request = { ...this.request(fill), task: { ...task, id: fillId(task), isFill: true } };
    const result = await launcher.runToEnd(request, host.periods.FILL_SEC);
    if (result.kind !== "finished") return this.handleFailedLaunch(result);
    const { state, message } = result.update;
    if (state !== "TASK_FINISHED") {
      const refusal = volumeRefusal(definition, message);
      if (refusal !== undefined) recorder.refuse("BAD_VOLUME", refusal);
      if (refusal !== undefined) recorder.set({ refusal });
      recorder.fail({ ranSec: 0, message });
      return OVER;
    }
    // Until that task has left the view, it seems to use the capacity.
    for (let polls = 0; polls < SOON.tries; polls++) {
      const { tasks } = await launcher.refresh();
      if (tasks.every(({ framework }) => framework !== result.update.framework)) break;
      await host.clock.sleep(SOON.seconds);
    }
    let after = await this.volumesBlocker(use, SOON.tries);
    // Another attempt would fill the volumes again, and then find the same blocker.
    for (let polls = 0; polls < CLEANUP.tries && after?.usedBy === fillId(task); polls++) {
      await host.clock.sleep(CLEANUP.seconds);
      if (!this.isStillWanted()) return this.handleFailedLaunch({ kind: "cancelled" });
      after = await this.volumesBlocker(use, 1);
    }
    return after === undefined ? undefined : { kind: "blocked", why: after.why };
  }

  private async volumesBlocker(use: VolumeUse, tries: number): Promise<VolumesBlocker | undefined> {
    const { launcher, task } = this;
    const blocker = await volumesBlocker(launcher.host, launcher.view, task, use);
    if (blocker === undefined || tries === 1) return blocker;
    await launcher.host.clock.sleep(SOON.seconds);
    return this.volumesBlocker(use, tries - 1);
  }

  private handleMissingSecret(problem: string): Outcome {
    const { recorder } = this;
    this.begin();
    recorder.refuse("NO_SECRET", problem);
    // Stryker disable next-line ObjectLiteral: the compiler demands `ranSec`, and without it the failure is quick too
    recorder.fail({ ranSec: 0 });
    // A new right to read a secret takes some seconds to become effective, so the first failures do not count.
    if (recorder.record.failures >= this.launcher.host.periods.SECRET_TRIES)
      recorder.set({ refusal: problem });
    return OVER;
  }

  private async launch(definition: string): Promise<Outcome> {
    const result: LaunchResult = await this.launcher.launch(this.request(definition));
    if (result.kind !== "submitted") return this.handleFailedLaunch(result);
    if (this.task.restarts.length > 0) this.recorder.set({ restarts: { stage: "starting", followers: [] } });
    return result;
  }

  private request(definition: string): LaunchRequest {
    const { launcher, task, leader } = this;
    let hasProcess = false;
    return {
      definition,
      task,
      leader,
      // Other tasks may have taken the capacity while this one was queued.
      isStillWanted: () => this.isStillWanted() && (hasProcess || fits(launcher, task)),
      line: (text) => {
        hasProcess = true;
        this.begin();
        this.recorder.say(text);
      },
    };
  }

  private begin(): void {
    if (!this.hasBegun) this.recorder.set(withNextTry(this.recorder.record));
    this.hasBegun = true;
  }

  private handleFailedLaunch(result: Exclude<RunResult, { kind: "finished" }>): Outcome {
    const { recorder, launcher } = this;
    const { MASTER_SEC, OFFER_SEC, FILL_SEC } = launcher.host.periods;
    if (result.kind === "cancelled") return { kind: "over", pauseSec: 0.25 };
    this.begin();
    if (result.kind === "ended") {
      recorder.say(`mesos-execute ended with exit code ${result.code}`);
      recorder.enter("ENDED");
      // Stryker disable next-line ObjectLiteral: the compiler demands `ranSec`, and without it the failure is quick too
      recorder.fail({ ranSec: 0 });
      return OVER;
    }
    const missing = {
      "no-master": `no leading master within ${MASTER_SEC}s`,
      "no-offer": `no sufficient offer within ${OFFER_SEC}s`,
      late: `the task that fills the volumes has disappeared, or has not ended within ${FILL_SEC}s`,
    }[result.kind];
    recorder.say(`${missing}; starting again`);
    launcher.hinder(this.task, missing);
    // Others look for an offer meanwhile.
    return { kind: "over", pauseSec: OFFER_SEC };
  }
}

/** Whether an agent has capacity for a task. If none has, `mesos-execute` would block all other starts until it times out. */
export function fits({ host, view }: Launcher, task: Installed): boolean {
  const resources = needsOf(host, task);
  return view.agents.some((agent) => hasCapacity(agent, resources));
}
