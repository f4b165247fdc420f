import type { TaskVolume } from "../task-properties/task-volume";
import { LABELS, type Mount, type MountTraits } from "../../../contracts/definition-format";

/** Key of the traits of a mount. It is a symbol, because they are no public property. */
export const TRAITS = Symbol("traits");

/** A mount as a Compose application declares it. */
export interface VolumeWithTraits extends TaskVolume {
  readonly [TRAITS]?: MountTraits;
}

/** The resources of a task's volumes, each once. */
export function volumeResourcesOf(volumes: readonly TaskVolume[]): string[] {
  return [...new Set(volumes.map(({ volume }) => volume._place.resource))];
}

/** A mount as the launchers read it. */
export function volumeInfo({ volume, path, readOnly, subPath, [TRAITS]: traits }: VolumeWithTraits): Mount {
  const mode = readOnly ? "RO" : "RW";
  return {
    container_path: path,
    host_path: `${volume._place.folder}/data`,
    mode,
    sub_path: subPath,
    ...traits,
  };
}

/** The label with the volumes to which several replicas may write at once, if there are any. */
export function concurrentLabel(volumes: readonly TaskVolume[]): Record<string, string> {
  const writable = volumes.filter(({ readOnly }) => !readOnly);
  const exclusive = volumeResourcesOf(writable.filter((one) => !one.allowConcurrentWriters));
  const concurrent = volumeResourcesOf(writable).filter((resource) => !exclusive.includes(resource));
  return concurrent.length === 0 ? {} : { [LABELS.concurrent]: concurrent.join(" ") };
}
