import type { Rehearsal } from "../../simulation/rehearsal";

/** What tells one run of a task from another. */
export interface RunningTask {
  /** Id of the machine that runs it. */
  readonly machine: string;
  /** Id of its framework in Mesos. Each start has a new one. */
  readonly framework: string;
}

/** The tasks that run, by the names of their replicas. */
export async function runningTasks(rehearsal: Rehearsal): Promise<Record<string, RunningTask>> {
  return Object.fromEntries(
    rehearsal
      .placements()
      .map(({ task, machine, framework }) => [task.replace(/-\d{14}$/, ""), { machine, framework }]),
  );
}

/** How many connections to SSH servers have been opened, by the names of the machines that run. */
export function sshConnections(rehearsal: Rehearsal): Record<string, number> {
  return Object.fromEntries(rehearsal.machines().map(({ id, name }) => [name, rehearsal.connections(id)]));
}
