import type { Task } from "../../mesos/cluster-state";
import type { AgentTasks } from "../../mesos/http/agent-api";
import type { StatusUpdate } from "../../mesos/status-update";
import { updated } from "../../mesos/task-status";

/** How many tasks that have ended an agent remembers: `MAX_COMPLETED_FRAMEWORKS` of Mesos. */
const REMEMBERED = 50;

/** An agent's own record of its tasks, which outlasts a change of the leader. */
export class AgentMemory implements AgentTasks {
  public completed: readonly Task[] = [];
  private readonly byFramework = new Map<string, Task>();

  public get current(): readonly Task[] {
    return [...this.byFramework.values()];
  }

  /** Notes a task that the leader has sent. */
  public launched(task: Task): void {
    this.byFramework.set(task.framework, task);
  }

  /** Notes an update from the executor of a framework's task. */
  public updated(framework: string, update: StatusUpdate): void {
    const task = this.byFramework.get(framework);
    if (task !== undefined) this.byFramework.set(framework, updated(task, update, Date.now() / 1000));
  }

  /** Notes that the last process of a framework's task has ended. */
  public ended(framework: string): void {
    const task = this.byFramework.get(framework);
    this.byFramework.delete(framework);
    if (task !== undefined) this.completed = [...this.completed, task].slice(-REMEMBERED);
  }
}
