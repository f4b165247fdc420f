/** The folder that keeps each `VOLUME` of a task's image, and the rules for it that tasks and Compose services share. */
import type { ImageVolumeRules } from "../../contracts/container-spec";
import { IMAGE_VOLUMES_PATH } from "../../contracts/definition-format";
import type { TaskVolume } from "../../task/properties/task-volume";
import { UpdateStrategy } from "../../task/properties/update-strategy";
import type { IVolume, VolumePlace } from "../../task/volumes/volume";

/** The reason why a task cannot have the folder, as a clause, and the change that lifts it. */
export interface Blocker {
  readonly cause: string;
  readonly fix?: string;
}

/** The properties of a task that decide where its replicas run. */
export interface Placement {
  /** Absent if the task may take the default. */
  readonly updateStrategy?: UpdateStrategy;
  /** The greatest number. */
  readonly replicas: number;
  readonly spread?: boolean;
  readonly hostPorts?: readonly number[];
  readonly agentGroup?: string;
  readonly volumes?: readonly TaskVolume[];
}

/** The default folder of a task or a service in its volume. */
export function storeFolder(name: string): string {
  return `services/${name}`;
}

/** Replicas may run side by side, because the launcher gives each its own folder. */
export function storeMount(volume: IVolume, subPath: string, replicas: number): TaskVolume {
  return { volume, path: IMAGE_VOLUMES_PATH, subPath, allowConcurrentWriters: replicas > 1 };
}

/** The rules for the agent, without those that say nothing. */
export function storeRules(
  unkept: readonly string[],
  isGuarded: boolean,
  undeclared?: string,
): ImageVolumeRules {
  return {
    ...(undeclared !== undefined && { undeclared }),
    ...(unkept.length > 0 && { unkept }),
    ...(isGuarded && { isGuarded }),
  };
}

/** A blocker that applies to a folder on any agent. */
export function replicaBlocker(task: Placement): Blocker | undefined {
  if (task.updateStrategy === UpdateStrategy.START_FIRST)
    return {
      cause: "its old and its new version would both write there",
      fix: "set updateStrategy to STOP_FIRST",
    };
  if (task.replicas === 1) return undefined;
  const apart = task.spread ? "spread" : task.hostPorts?.length ? "hostPorts" : undefined;
  return apart && { cause: "its replicas are on several agents", fix: `remove ${apart}` };
}

/**
 * A blocker for a folder on this agent.
 *
 * @param advice how to get another volume, like "give the application a volume"
 */
export function placementBlocker(
  { agentGroup, volumes = [] }: Placement,
  place: Pick<VolumePlace, "host" | "agentGroup"> | undefined,
  advice: string,
): Blocker | undefined {
  if (agentGroup !== undefined && agentGroup !== place?.agentGroup)
    return { cause: "it has an agentGroup", fix: `${advice} in that group` };
  if (volumes.some(({ volume }) => volume?._place?.host !== place?.host))
    return { cause: "it runs on the agent of its own volumes", fix: `${advice} on that agent` };
  return undefined;
}

/** The end of a message about data that a blocker would lose. */
export function becauseOf({ cause, fix }: Blocker): string {
  return `because ${cause}; ${fix === undefined ? "" : `${fix}, or `}set keepImageVolumes to false if that data is disposable`;
}
