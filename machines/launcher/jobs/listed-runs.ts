import { type Task, type View } from "../../runtime/model/view";

export class ListedRuns {
  private readonly byName: ReadonlyMap<string, Task[]>;
  private readonly connected: ReadonlySet<string>;

  constructor(public readonly view: View) {
    this.byName = Map.groupBy(
      view.tasks.filter(({ isFill }) => !isFill),
      ({ service }) => service,
    );
    this.connected = new Set(view.frameworks.filter(({ isConnected }) => isConnected).map(({ id }) => id));
  }

  public of(job: string): readonly Task[] {
    return this.byName.get(job) ?? [];
  }

  /** Whether the leader gets the updates of a task. They wait on its agent while its framework is not connected. */
  public isWatched({ isLive, state, framework }: Task): boolean {
    return isLive && this.connected.has(framework) && !/^TASK_(UNREACHABLE|UNKNOWN)$/.test(state);
  }
}
