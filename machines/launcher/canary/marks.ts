import type { Task, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { queryOthers } from "../completions/shared-file";
import type { Service, Wanted } from "../model/declared";
import { isLaterThan } from "../model/missed-update";
import { blockingCanary, type Canary, hasFailed, isBlocking } from "./record";

/** Marks the new tasks of an update in each view, until their canary has passed. They are not steady then, so the update waits. */
export class CanaryMarks {
  /** By service: its wanted version, and the share of that if it is a canary. */
  private readonly services = new Map<string, { readonly wanted: Wanted; readonly percent?: number }>();
  /** By the hash of a version whose deploy this master has missed: whether another master has a canary of it that has not passed. */
  private readonly missed = new Map<string, boolean>();
  private isAsking = false;

  /** @param cleared called when `addTo` would mark fewer tasks */
  constructor(
    private readonly host: Host,
    private readonly cleared: () => void,
  ) {}

  /** Call it whenever the files of a service have been read. */
  public reload(name: string, service: Service | undefined): void {
    const [wanted, canary] = [service?.wanted[0], blockingCanary(this.host, service)];
    const percent = canary && (hasFailed(canary) ? 0 : canary.policy.percent);
    if (wanted === undefined) this.services.delete(name);
    else this.services.set(name, { wanted, percent });
  }

  public addTo(view: View): View {
    if (view.leader !== undefined) this.noteMissed(view.tasks);
    if (view.tasks.every((task) => this.percentOf(task) === undefined)) return view;
    const tasks = view.tasks.map((task) => {
      const percent = this.percentOf(task);
      return percent === undefined ? task : { ...task, canary: { percent } };
    });
    return { ...view, tasks };
  }

  /** This master cannot decide about a canary that it has missed, so it gives that no requests. */
  private percentOf({ service, hash }: Task): number | undefined {
    const own = this.services.get(service);
    if (own?.wanted.hash === hash) return own.percent;
    return this.missed.get(hash) ? 0 : undefined;
  }

  /** A later version beside the old one counts as a canary, until the other masters say otherwise. */
  private noteMissed(tasks: readonly Task[]): void {
    const later = tasks.filter((task) => {
      const wanted = this.services.get(task.service)?.wanted;
      return wanted !== undefined && task.route !== undefined && isLaterThan(wanted, task);
    });
    for (const hash of this.missed.keys())
      if (!later.some((task) => task.hash === hash)) this.missed.delete(hash);
    for (const { hash, replica } of later)
      if (!this.missed.has(hash) && tasks.some((one) => one.replica === replica && one.hash !== hash))
        this.missed.set(hash, true);
    if (!this.isAsking && [...this.missed.values()].includes(true)) void this.askOthers();
  }

  private async askOthers(): Promise<void> {
    const asked = [...this.missed.keys()].filter((hash) => this.missed.get(hash));
    this.isAsking = true;
    const blocking = (await queryOthers<Canary>(this.host, "canaries")).filter(isBlocking);
    this.isAsking = false;
    const free = asked.filter((hash) => !blocking.some(({ version }) => version === hash));
    for (const hash of free) this.missed.set(hash, false);
    if (free.length > 0) this.cleared();
  }
}
