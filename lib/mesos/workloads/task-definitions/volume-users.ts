import type { TaskSpec } from "../task-properties/task-rules";
import { UpdateStrategy } from "../task-properties/update-strategy";
import type { IVolume } from "../volumes/volume";
import { sharedResource, type Sharers } from "../../../contracts/definition-format";

/** The tasks and jobs of one stack that mount each volume. Only these may use it at the same time. */
export class VolumeUsers {
  private readonly names = new Map<IVolume, Set<string>>();

  /** Registers the mounts of a task, and has their agent offer the volumes that are shared now. */
  public add({ taskName, volumes, replicas, updateStrategy }: TaskSpec): void {
    const overlaps = replicas > 1 || updateStrategy === UpdateStrategy.START_FIRST;
    for (const { volume } of volumes) {
      const names = (this.names.get(volume) ?? new Set()).add(taskName);
      this.names.set(volume, names);
      if (overlaps || names.size > 1)
        volume._place.agent?.offerShares(sharedResource(volume._place.resource));
    }
  }

  /** The others that mount the volumes of a task, in an order that does not depend on the code; undefined if there are none. */
  public sharersOf(taskName: string): Sharers | undefined {
    const shared = [...this.names]
      .filter(([, names]) => names.has(taskName) && names.size > 1)
      .map(([{ _place }, names]) => [_place.resource, [...names].filter((one) => one !== taskName).sort()]);
    return shared.length === 0 ? undefined : (Object.fromEntries(shared.sort()) as Sharers);
  }
}
