/**
 * The folders of named volumes, which are a part of the stored format. A volume's folder has its `name`, or else its key. That changes only
 * where a file has two names for one of Docker's volumes, or one name for two.
 */
import type { NamedVolume } from "../reading/model";

/** The folder of a volume, below `volumes`. */
export interface VolumeFolder {
  readonly folder: string;
  /** The one that it would have alone, if that is another. */
  readonly usual?: string;
}

/** The name of a volume in Docker, which decides whether two are the same. */
export function dockerNameOf(key: string, { name, external }: NamedVolume, project: string): string {
  const { name: older } = (typeof external === "object" ? external : {}) as NamedVolume;
  return name || older || (external ? key : `${project}_${key}`);
}

/**
 * The folders by the keys of the volumes. The order of those does not matter.
 *
 * @param project the name of the Compose project
 */
export function volumeFolders(
  volumes: Readonly<Record<string, NamedVolume>>,
  project: string,
): Map<string, VolumeFolder> {
  const all = Object.entries(volumes)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, volume]) => ({
      key,
      isOwn: !volume.name && !volume.external,
      name: dockerNameOf(key, volume, project),
      usual: (volume.name || key).replace(/[/\\]|^\./g, "_"),
    }));
  // The project's own volume is the one to which the others refer.
  const leaders = new Map(all.map((one) => [one.name, one]));
  for (const one of all) if (one.usual === one.name) leaders.set(one.name, one);
  for (const one of all) if (one.isOwn) leaders.set(one.name, one);

  const [folders, taken] = [new Map<string, string>(), new Set<string>()];
  const usuals = new Set(all.map(({ usual }) => usual));
  // A volume whose name in Docker is that of the folder keeps it.
  const rank = ({ name, usual }: (typeof all)[number]) => Number(name !== usual);
  for (const { name, usual } of [...leaders.values()].sort((a, b) => rank(a) - rank(b))) {
    // The project's name may depend on the folder of a clone, so a fixed word takes its place.
    let folder = usual;
    while (taken.has(folder) || (folder !== usual && usuals.has(folder))) folder = `project_${folder}`;
    taken.add(folder);
    folders.set(name, folder);
  }
  return new Map(
    all.map(({ key, name, usual }) => {
      const folder = folders.get(name) as string;
      return [key, folder === usual ? { folder } : { folder, usual }];
    }),
  );
}
