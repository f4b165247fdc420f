import { isAddress } from "../../runtime/feed/network-tables";
import { isSettled, type Task, type View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";

export type Replica = Task & { readonly address: string };

/** Seconds that Mesos may need to pass the end of a framework on to its task. */
const SIGNAL_SEC = 2;

const isReplica = (task: Task): task is Replica =>
  task.isLive && !task.isFill && task.isRun !== true && isAddress(task.address);

/** The tasks that may have connections. It knows of ends before the view does, and remembers tasks that the view has lost too early. */
export class Replicas {
  /** By their frameworks, as are the two below. Undefined until a leader has known all agents. */
  private listed?: Map<string, Replica>;
  /** Each with the end of its grace period, by `Clock.elapsed`. */
  private readonly told = new Map<string, Replica & { readonly until: number }>();
  private ended = new Set<string>();
  private view?: View;

  constructor(
    private readonly host: Pick<Host, "clock" | "periods">,
    private readonly graceSecOf: (service: string) => number,
  ) {}

  public follow(view: View): void {
    const { clock, periods } = this.host;
    for (const [framework, { until }] of this.told) if (until <= clock.elapsed()) this.told.delete(framework);
    const isComplete = isSettled(view, clock.now(), periods);
    if (view === this.view || (!isComplete && this.listed === undefined)) return;
    this.view = view;
    const agents = new Set(view.agents.map(({ id }) => id));
    const seen = new Set(view.tasks.map(({ framework }) => framework));
    const next = new Map(view.tasks.filter(isReplica).map((task) => [task.framework, task]));
    for (const [framework, task] of this.listed ?? []) {
      if (seen.has(framework)) continue;
      // The leader forgets a framework at its teardown, when the grace period of its task only begins.
      if (agents.has(task.agent)) this.noteStop(framework);
      else if (!isComplete) next.set(framework, task);
    }
    this.listed = next;
    this.ended = new Set([...this.ended].filter((framework) => next.has(framework)));
  }

  public noteStop(framework: string): void {
    const task = this.listed?.get(framework);
    if (task === undefined || this.ended.has(framework)) return;
    const until = this.host.clock.elapsed() + this.graceSecOf(task.service) + SIGNAL_SEC;
    this.told.set(framework, { ...task, until });
  }

  public noteEnd(framework: string): void {
    this.ended.add(framework);
  }

  /** Undefined while they are unknown. */
  public get live(): Replica[] | undefined {
    const isLive = ({ framework }: Replica): boolean =>
      !this.ended.has(framework) && !this.told.has(framework);
    return this.listed && [...this.listed.values()].filter(isLive);
  }

  public get stopping(): Replica[] {
    return [...this.told.values()];
  }
}
