import { imageVolumesFolder } from "../../../lib/contracts/definition-format";
import { IMAGE_VOLUMES_PATH, type TaskInfo } from "../../runtime/model/definition";
import type { TaskId } from "../../runtime/model/ids";

/** Docker gives each container its own volumes for the image's `VOLUME`. So each replica after the first gets a folder `FOLDER@NUMBER`. */
export function withOwnImageVolumes(definition: TaskInfo, { number }: Pick<TaskId, "number">): TaskInfo {
  const { container } = definition;
  const volumes = container.volumes?.map((mount) =>
    number > 1 && mount.container_path === IMAGE_VOLUMES_PATH
      ? { ...mount, sub_path: imageVolumesFolder(mount.sub_path ?? "", number) }
      : mount,
  );
  return { ...definition, container: { ...container, volumes } };
}
