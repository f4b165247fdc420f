import type { Mount } from "../../../lib/contracts/definition-format";
import { isInstalled, type Tasks } from "./tasks";

/** Warns of each service or job that gets another folder of the same volume at a path where it has stored data. */
export function movedMountWarnings({ services, jobs, declaredOn }: Tasks): string[] {
  return [...services, ...jobs].filter(isInstalled).flatMap(({ name, resource, definition }) => {
    const planned = new Map(definition.info?.container?.volumes?.map((one) => [one.container_path, one]));
    const live = declaredOn(resource.cluster)?.get(name)?.definition?.container?.volumes ?? [];
    return live.flatMap((old) => {
      const now = planned.get(old.container_path);
      if (old.mode === "RO" || !now || now.host_path !== old.host_path || now.sub_path === old.sub_path)
        return [];
      return `${name} will no longer find its data at ${old.container_path}: that stays in ${folderOf(old)}, and it gets ${folderOf(now)}`;
    });
  });
}

function folderOf({ host_path: folder, sub_path: subPath }: Mount): string {
  return [folder?.split("/").at(-2), subPath].filter(Boolean).join("/");
}
