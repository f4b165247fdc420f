import type { View } from "../../runtime/model/view";
import type { Store } from "../../runtime/system/ports";
import type { Service } from "../model/declared";
import { blockingCanary, hasFailed } from "./record";

/** Marks the new tasks of an update in each view, until their canary has passed. They are not steady then, so the update waits. */
export class CanaryMarks {
  /** By service. */
  private readonly marks = new Map<string, { readonly hash?: string; readonly percent: number }>();

  constructor(private readonly host: Store) {}

  /** Call it whenever the files of a service have been read. */
  public reload(name: string, service: Service | undefined): void {
    const canary = blockingCanary(this.host, service);
    const hash = service?.wanted[0]?.hash;
    if (canary === undefined) this.marks.delete(name);
    else this.marks.set(name, { hash, percent: hasFailed(canary) ? 0 : canary.policy.percent });
  }

  public addTo(view: View): View {
    if (this.marks.size === 0) return view;
    const tasks = view.tasks.map((task) => {
      const mark = this.marks.get(task.service);
      return mark?.hash === task.hash ? { ...task, canary: { percent: mark.percent } } : task;
    });
    return { ...view, tasks };
  }
}
