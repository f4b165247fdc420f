/**
 * Lets the first replica of every service start before further replicas take its capacity, as when an agent is lost. Tasks with volumes go
 * before all others, as only one agent can run them.
 */
import type { Installed } from "../model/declared";

/** A wanted replica that does not run, and would start if it had capacity. One that fails for another reason pauses between its tries. */
export interface PendingReplica {
  readonly definition: Installed;
  /** Whether it waits for the agent with its volumes. */
  readonly lacksVolumes: boolean;
}

/** Whether a task needs a port or a volume of its agent. Such replicas wait for an agent, and not for capacity. */
export function isFixed({ hasVolumes, resources }: Installed): boolean {
  return hasVolumes || resources.some(({ name }) => name === "ports");
}

/** Returns a function that names the replica which must start before a task, if there is one. */
export function precedenceOf(lacking: readonly PendingReplica[]): (task: Installed) => string | undefined {
  const firsts = lacking.filter(({ definition }) => definition.number === 1);
  const withVolumes = firsts.find(({ definition, lacksVolumes }) => definition.hasVolumes && !lacksVolumes);
  const anywhere = firsts.find(({ definition }) => !isFixed(definition));
  return (task) =>
    isFixed(task)
      ? undefined
      : (withVolumes ?? (task.number === 1 ? undefined : anywhere))?.definition.replica;
}
