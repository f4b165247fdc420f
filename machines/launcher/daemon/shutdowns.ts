import { type AgentState, isLive } from "../../runtime/model/mesos-json";
import { nextLookSec } from "../../runtime/model/periods";
import { type Task, type View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { stoppedFile } from "../commands/services/service-files";

/** The longest pause between two queries to an agent, in seconds. */
const POLL_SEC = 0.5;

/** An agent that fails to answer this often in a row delays nothing any longer. */
const MOST_MISSES = 3;

/**
 * Follows the tasks that are shutting down. The leader forgets a task at the teardown of its framework, when its grace period only begins.
 * From then on, only its agent knows whether it runs.
 */
export class Shutdowns {
  /** The live tasks of the last view that had a leader. */
  private listed: readonly Task[] = [];
  private readonly stopping = new Set<Task>();

  /** @param ended called when `addTo` would list fewer tasks */
  constructor(
    private readonly host: Host,
    private readonly ended: () => void,
  ) {}

  /** Adds `stopping` to a view. Call it with each new one. */
  public addTo(view: View): View {
    if (view.leader === undefined) return view;
    const frameworks = new Set(view.frameworks.map(({ id }) => id));
    const gone = this.listed.filter((task) => !frameworks.has(task.framework) && this.isAwaited(task));
    for (const [agent, tasks] of Map.groupBy(gone, (task) => task.agent)) {
      const endpoint = view.agents.find(({ id, isReachable }) => id === agent && isReachable)?.endpoint;
      if (endpoint !== undefined) void this.follow(tasks, endpoint);
    }
    for (const task of this.stopping) if (frameworks.has(task.framework)) this.stopping.delete(task);
    this.listed = view.tasks.filter((task) => task.isLive && !task.isFill);
    return this.stopping.size === 0 ? view : { ...view, stopping: [...this.stopping] };
  }

  /** After a stop by hand, users and commands may copy a service's files, so its task must really have ended. */
  private isAwaited({ isLikeDocker, service }: Task): boolean {
    return isLikeDocker ?? this.host.files.exists(stoppedFile(this.host, service));
  }

  private async follow(tasks: readonly Task[], endpoint: string): Promise<void> {
    const { clock, mesos } = this.host;
    for (const task of tasks) this.stopping.add(task);
    const began = clock.elapsed();
    // Quick misses in a row would not show that the agent is gone.
    const pause = (misses: number): Promise<void> =>
      clock.sleep(misses > 0 ? POLL_SEC : nextLookSec(clock.elapsed() - began, POLL_SEC));
    for (let misses = 0; tasks.some((task) => this.stopping.has(task)); await pause(misses)) {
      const state = await mesos.agentState(endpoint);
      misses = state === undefined ? misses + 1 : 0;
      if (misses > 0 && misses < MOST_MISSES) continue;
      for (const task of tasks) if (!runs(task, state) && this.stopping.delete(task)) this.ended();
    }
  }
}

function runs({ framework }: Task, agent: AgentState | undefined): boolean {
  const executors = agent?.frameworks?.find(({ id }) => id === framework)?.executors ?? [];
  return executors.some(({ tasks = [] }) => tasks.some(({ state }) => isLive(state)));
}
