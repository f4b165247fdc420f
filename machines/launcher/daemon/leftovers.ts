import { isSettled } from "../../runtime/model/view";
import type { Host, RunningProcess } from "../../runtime/system/ports";
import { startsFolder } from "./execution";
import type { Watcher } from "./watcher";

/** Enough for Mesos to notice that a process has ended. */
const GONE_SEC = 1;

/**
 * The processes of `mesos-execute` that an earlier process of the launcher has left on this host. Their tasks would end with
 * them, so the frameworks are taken over first. One that still looks for an offer could start its task at any time, so nothing else
 * starts until all are gone.
 */
export class Leftovers {
  /** The time, by `Clock.elapsed`, after which a view shows everything that they have done. */
  private goneAt = Infinity;

  constructor(
    private readonly host: Host,
    private readonly watcher: Watcher,
  ) {
    if (this.find().length === 0) this.clear(-Infinity);
  }

  public get exist(): boolean {
    return this.goneAt === Infinity || this.watcher.requestedAt < this.goneAt;
  }

  public reconcile(owns: (name: string) => boolean): void {
    const { clock, periods } = this.host;
    const { view, age } = this.watcher;
    if (this.goneAt !== Infinity) return;
    // One may have subscribed with a new leader, which knows its task only when its agent is back.
    const isSafe =
      isSettled(view, clock.now(), periods) &&
      age < periods.VIEW_SEC &&
      view.frameworks.every((one) => one.isTakenOver || !one.hasLiveTask || !owns(one.service ?? ""));
    if (!isSafe) return;
    for (const process of this.find()) process.kill();
    this.clear(clock.elapsed() + GONE_SEC);
  }

  private find(): RunningProcess[] {
    const { paths, processes } = this.host;
    return processes.find([paths.root, paths.run].map((folder) => `--task=file://${folder}/`));
  }

  private clear(goneAt: number): void {
    this.goneAt = goneAt;
    this.host.files.remove(startsFolder(this.host));
  }
}
