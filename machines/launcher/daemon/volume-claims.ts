import type { TaskId } from "../../runtime/model/ids";
import type { View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { isRival, type VolumeUse } from "../model/volume-use";

/** A start of a task with volumes that the view does not show yet. */
interface Claim {
  readonly task: TaskId;
  readonly use: VolumeUse;
  submitted?: { readonly framework: string; readonly at: number };
}

/**
 * Keeps two starts that must not share a volume from both finding it free. Mesos does that only for tasks that take a whole volume.
 *
 * One launcher starts tasks at a time, and its successor learns of them from the leader and the agent.
 */
export class VolumeClaims {
  private readonly claims = new Set<Claim>();

  constructor(private readonly launcher: { readonly host: Host; readonly view: View }) {}

  /** A task that must not run beside this one, and is being started. */
  public rivalOf(task: TaskId, use: VolumeUse): string | undefined {
    this.prune();
    const rival = [...this.claims].find(
      (other) =>
        other.task.replica !== task.replica && isRival(use, other.task.service, [...other.use.keys()]),
    );
    return rival?.task.id;
  }

  /** Claims the volumes during a start, and afterwards until the view has the task. */
  public async during<Outcome extends { readonly kind: string; readonly framework?: string }>(
    task: TaskId,
    use: VolumeUse,
    start: () => Promise<Outcome>,
  ): Promise<Outcome> {
    const claim: Claim = { task, use };
    this.claims.add(claim);
    try {
      const outcome = await start();
      const { framework } = outcome;
      if (framework !== undefined) claim.submitted = { framework, at: this.launcher.host.clock.elapsed() };
      return outcome;
    } finally {
      if (claim.submitted === undefined) this.claims.delete(claim);
    }
  }

  /** Forgets the claims of tasks that the leader lists, or has never received. */
  public prune(): void {
    const { host, view } = this.launcher;
    for (const claim of this.claims) {
      const { submitted } = claim;
      if (submitted === undefined) continue;
      const isLate = host.clock.elapsed() - submitted.at >= host.periods.UNLISTED_SEC;
      if (isLate || view.tasks.some(({ framework }) => framework === submitted.framework))
        this.claims.delete(claim);
    }
  }
}
