/** Carries out the property `dataFolders`, with which mounts keep the folders that they had under other names. */
import { liesIn } from "../../contracts/upload-format";
import { ComposeMount } from "./compose-service-options";
import type { PlannedService } from "./plan";

/** Gives each mount in the volume its final folder, and its `key`. It refuses mounts that would share a folder by accident. */
export function withDataFolders(
  services: readonly PlannedService[],
  dataFolders: Readonly<Record<string, string>> = {},
): PlannedService[] {
  const entries = Object.entries(dataFolders).sort(([a], [b]) => b.length - a.length);
  const folderOf = (key: string) => {
    const [outer = "", folder = ""] = entries.find(([one]) => liesIn(key, one)) ?? [];
    return folder + key.slice(outer.length);
  };
  const result = services.map(({ mounts, imageVolumes: store, ...others }) => ({
    ...others,
    mounts: mounts.map((one) =>
      one.kind === ComposeMount.VOLUME ? { ...one, key: one.source, source: folderOf(one.source) } : one,
    ),
    imageVolumes: store && { ...store, key: store.folder, folder: folderOf(store.folder) },
  }));
  if (entries.length > 0) refuseShared(result);
  return result;
}

/** The keys of `dataFolders` that match no mount, as after a typo or a second renaming. */
export function unusedKeys(
  services: readonly PlannedService[],
  dataFolders: Readonly<Record<string, string>> = {},
): string[] {
  const keys = services.flatMap(({ mounts, imageVolumes }) =>
    [...mounts, imageVolumes].flatMap((one) => one?.key ?? []),
  );
  return Object.keys(dataFolders).filter((entry) => !keys.some((key) => liesIn(key, entry)));
}

/** An old name may come back, and two databases in one folder destroy their data. */
function refuseShared(services: readonly PlannedService[]): void {
  const mounted = services.flatMap(({ mounts }) => mounts.filter(({ key }) => key !== undefined));
  const uses = services.flatMap(({ service, mounts, image, imageVolumes: store }) => {
    const own = mounts.flatMap(({ key, source: folder }) => (key ? { service, key, folder, name: key } : []));
    if (store === undefined) return own;
    const possible = mounted
      .filter(({ source }) => image?.isUnread && liesIn(source, store.folder))
      .map(({ source }) => source.slice(store.folder.length))
      .filter((path) => !mounts.some((one) => one.path === path));
    const { key = "", folder } = store;
    const paths = ["", ...store.paths, ...possible];
    return [...own, ...paths.map((path) => ({ service, key, folder: folder + path, name: key + path }))];
  });
  for (const { service, key, folder, name } of uses) {
    const other = uses.find((one) => one.folder === folder && one.name !== name && one.name !== folder);
    if (other === undefined) continue;
    service.refuse(
      ["volumes"],
      `its folder has the data of ${other.key}, because of 'dataFolders'; ` +
        `to give it a new one, add ${JSON.stringify(key)}: ${JSON.stringify(`${key}-2`)} there`,
    );
  }
}
