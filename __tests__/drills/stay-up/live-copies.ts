import { type ClusterState, liveTasks, type Task } from "../../../simulation/mesos/cluster-state";
import { copyOf, definitionOf } from "./copy";

/**
 * Watches a cluster after every event: of each copy one task lives, but for the overlap of an update that starts first,
 * in which each definition has one.
 */
export class LiveCopies {
  /** Moments at which it was otherwise, each told once. */
  public readonly violations: string[] = [];
  /** How many tasks may live of a copy that is being updated so that the old one may live beside the new one. */
  private readonly overlaps = new Map<string, number>();
  private draining?: string;

  /** An update that starts first begins, and others may be under way. */
  public allowOverlap(copy: string, updates: number): void {
    this.overlaps.set(copy, Math.max(this.overlaps.get(copy) ?? 0, updates + 1));
  }

  /** It is over, or stops first. */
  public forbidOverlap(copy: string): void {
    this.overlaps.delete(copy);
  }

  /** An agent is drained, or that is over. Meanwhile each of its tasks may live beside a successor. */
  public setDraining(machine: string | undefined): void {
    this.draining = machine;
  }

  /** Looks at what lives. */
  public look(state: ClusterState): void {
    const byCopy = new Map<string, Task[]>();
    for (const task of alive(state)) {
      if (task.machine === this.draining && startsFirst(task)) continue;
      const copy = copyOf(task);
      byCopy.set(copy, [...(byCopy.get(copy) ?? []), task]);
    }
    for (const [copy, tasks] of byCopy) this.judge(copy, tasks);
  }

  private judge(copy: string, tasks: readonly Task[]): void {
    const definitions = new Set(tasks.map(({ info }) => definitionOf(info)));
    const allowed = this.overlaps.get(copy) ?? 1;
    if (tasks.length <= allowed && definitions.size === tasks.length) return;
    const told = `${copy} lives as ${tasks.map(describeTask).join(" and ")}`;
    if (!this.violations.includes(told)) this.violations.push(told);
  }
}

/** What lives as far as anybody can know: a machine that is off runs nothing, whatever the masters think. */
export function alive({ frameworks, recovered }: ClusterState): readonly Task[] {
  const reachable = recovered.filter(({ agent }) => agent.downSince === undefined);
  return liveTasks({ frameworks: [...frameworks, ...reachable.flatMap((each) => each.frameworks)] });
}

function startsFirst({ info }: Task): boolean {
  return info.labels?.labels?.some(({ value }) => value === "START_FIRST") ?? false;
}

function describeTask({ info, framework, machine }: Task): string {
  return `${info.task_id.value} (framework ${framework}, on ${machine})`;
}
