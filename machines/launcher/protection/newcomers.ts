import { parseJson } from "../../runtime/model/definition";
import type { TaskJson } from "../../runtime/model/mesos-json";
import { type Task, type View, viewOf } from "../../runtime/model/view";
import type { Launcher } from "../daemon/controller";

/** The tasks that have got an address since the view. The next view of a large cluster can take a second, and they wait for their rules. */
export class Newcomers {
  /** By their frameworks. */
  private readonly tasks = new Map<string, Task>();

  /** @param changed called when `addTo` gives another result for the same view */
  constructor(
    private readonly launcher: Pick<Launcher, "host" | "view" | "refresh">,
    private readonly changed: () => void,
  ) {}

  /** Fetches the task of a framework from the leader, and caches it until a newer view has come. */
  public async fetchTask(framework: string): Promise<void> {
    const { host, view } = this.launcher;
    let isOutdated = false;
    void this.launcher.refresh().then(() => {
      isOutdated = true;
      if (this.tasks.delete(framework)) this.changed();
    });
    if (view.leader === undefined || this.tasks.has(framework)) return;
    const { id, endpoint } = view.leader;
    const response = await host.mesos.read(endpoint, `/tasks?framework_id=${encodeURIComponent(framework)}`);
    const { tasks } = parseJson<{ tasks?: TaskJson[] }>(response) ?? {};
    const frameworks = [{ id: framework, name: "", connected: true, tasks }];
    const [task] = viewOf({ id, leader: `master@${endpoint}`, frameworks }, host.clock.now()).tasks;
    if (isOutdated || task?.address === undefined) return;
    this.tasks.set(framework, task);
    this.changed();
  }

  public addTo(view: View): View {
    if (this.tasks.size === 0) return view;
    const others = view.tasks.filter(({ framework }) => !this.tasks.has(framework));
    return { ...view, tasks: [...others, ...this.tasks.values()] };
  }
}
