import type { TaskSettings } from "../task-properties/task-rules";
import type { IVolume } from "../volumes/volume";
import type { Sharers } from "../../../contracts/definition-format";

/** The tasks and jobs of one stack that mount each volume. Only these may use it at the same time. */
export class VolumeUsers {
  private readonly names = new Map<IVolume, Set<string>>();

  /** Registers the mounts of a task. */
  public add({ taskName, volumes }: TaskSettings): void {
    for (const { volume } of volumes)
      this.names.set(volume, (this.names.get(volume) ?? new Set()).add(taskName));
  }

  /** The others that mount the volumes of a task, in an order that does not depend on the code; undefined if there are none. */
  public sharersOf(taskName: string): Sharers | undefined {
    const shared = [...this.names]
      .filter(([, names]) => names.has(taskName) && names.size > 1)
      .map(([{ _place }, names]) => [_place.resource, [...names].filter((one) => one !== taskName).sort()]);
    return shared.length === 0 ? undefined : (Object.fromEntries(shared.sort()) as Sharers);
  }
}
