import type { MasterState } from "../../runtime/model/mesos-json";
import type { Launcher, Controller } from "../daemon/controller";
import { otherMasters, Poll } from "../daemon/poll";
import {
  type Completion,
  isFinal,
  readCompletion,
  revokeCompletion,
  writeCompletion,
} from "../model/completion";
import type { Installed, Service } from "../model/declared";
import { completes, latestOf, runsElsewhere, type Shared } from "./rules";
import { fetchShared, parseShared, sharedFile, sharedText } from "./shared-file";

type Run = Pick<Completion, "task" | "framework" | "agent">;

/** Records which replicas have completed, or have failed for good. All masters copy that from each other, as Mesos forgets it when its leader changes. */
export class CompletionController implements Controller {
  /** The services with `mayComplete`. Undefined after a change. */
  private services?: readonly Service[];
  /** The services whose files this controller has changed since its last pass. */
  private readonly changed = new Set<string>();
  /** The responses of the other masters that no pass has read yet, by replica. */
  private heard?: ReadonlyMap<string, readonly Shared[]>;
  private readonly poll: Poll;
  private published?: string;

  /** @param moreLines gives further lines for the shared file, whose metrics the agents pass on too */
  constructor(
    private readonly launcher: Launcher,
    private readonly moreLines: () => string,
  ) {
    this.poll = new Poll(launcher);
  }

  /** Whether this host has asked the others since the last election. Until then, it may lack a completion. */
  public get isCurrent(): boolean {
    return this.poll.isCurrent;
  }

  public reload(): void {
    this.services = undefined;
  }

  /** Records that a task has exited with 0 by itself, and returns whether that completes its replica. */
  public finish(service: Service, definition: Installed, run: Run): boolean {
    const { host, view } = this.launcher;
    const last = readCompletion(host, definition.id);
    if (last?.framework === run.framework) return last.holds;
    const holds = completes(service, definition, run.framework, view.tasks);
    return this.record(definition, { ...run, holds }) && holds;
  }

  /** Records that the restart policy allows no more tries after this run. */
  public giveUp(definition: Installed, run: Run, failure: string): void {
    this.record(definition, { ...run, holds: false, failure });
  }

  public reconcile(): undefined {
    if (this.watched().length > 0) {
      this.poll.repeat(this.launcher.host.periods.VIEW_SEC / 2, () => this.hearOthers());
      this.copyHeard();
      this.reloadChanged();
      if (this.launcher.leads && this.isCurrent) this.followMesos();
      this.reloadChanged();
    }
    this.publish();
  }

  /** Returns whether the disk has taken it. */
  private record({ id, service }: Installed, end: Omit<Completion, "serial">): boolean {
    const { host } = this.launcher;
    try {
      writeCompletion(host, id, { ...end, serial: (readCompletion(host, id)?.serial ?? 0) + 1 });
    } catch (error) {
      host.log(`${id}: cannot record how it has ended: ${(error as Error).message}`);
      return false;
    }
    this.changed.add(service);
    return true;
  }

  private watched(): readonly Service[] {
    return (this.services ??= [...this.launcher.services.values()].filter(({ installed }) =>
      installed.some(({ mayComplete }) => mayComplete),
    ));
  }

  private async hearOthers(): Promise<void> {
    const { host } = this.launcher;
    const shared = (await fetchShared(host, otherMasters(host))).flatMap(parseShared);
    if (!this.isCurrent || shared.length > 0) this.launcher.wake();
    this.heard = Map.groupBy(shared, ({ replica }) => replica);
  }

  private copyHeard(): void {
    const { heard, launcher } = this;
    if (heard === undefined) return;
    this.heard = undefined;
    for (const wanted of this.watched().flatMap((service) => service.wanted)) {
      const others = heard.get(wanted.replica);
      if (others === undefined) continue;
      const own = readCompletion(launcher.host, wanted.id);
      const latest = latestOf(wanted, own, others);
      if (latest === undefined || latest === own) continue;
      writeCompletion(launcher.host, wanted.id, latest);
      this.changed.add(wanted.service);
    }
  }

  /** Catches up with what has happened while this process was away, or another master led. */
  private followMesos(): void {
    const { host, view, state } = this.launcher;
    const finished = finishedRuns(state);
    const tasksOf = Map.groupBy(view.tasks, ({ replica }) => replica);
    for (const service of this.watched()) {
      for (const definition of service.installed.filter(({ mayComplete }) => mayComplete)) {
        const { id, replica, completion } = definition;
        const run = finished.get(id);
        // After a restart by hand, Mesos still lists the earlier runs.
        if (completion === undefined && run !== undefined) this.finish(service, definition, run);
        if (
          completion !== undefined &&
          isFinal(completion) &&
          runsElsewhere(definition, completion.framework, tasksOf.get(replica) ?? [])
        ) {
          revokeCompletion(host, id);
          this.changed.add(service.name);
        }
      }
    }
  }

  private reloadChanged(): void {
    for (const name of this.changed) this.launcher.reload(name);
    this.changed.clear();
  }

  private publish(): void {
    const { files, paths, address } = this.launcher.host;
    const more = this.moreLines();
    if (this.watched().length === 0 && more === "" && this.published === undefined) return;
    const text = sharedText(this.watched(), address) + more;
    if (text !== this.published) files.write(sharedFile(paths), text, 0o644);
    this.published = text;
  }
}

/** The runs that the leader remembers to have exited with 0, by the ids of their tasks. */
function finishedRuns(state: MasterState | undefined): Map<string, Run> {
  const runs = new Map<string, Run>();
  for (const { id: framework, tasks = [], completed_tasks: ended = [] } of [
    ...(state?.completed_frameworks ?? []),
    ...(state?.frameworks ?? []),
  ])
    for (const task of [...tasks, ...ended])
      if (task.state === "TASK_FINISHED")
        runs.set(task.id, { task: task.id, framework, agent: task.slave_id });
  return runs;
}
