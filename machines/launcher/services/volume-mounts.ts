/** Describes the task that fills empty volumes, and the mounts that Mesos cannot make. */
import type { VolumeMount } from "../../../lib/contracts/container-spec";
import { imageVolumesFolder } from "../../../lib/contracts/definition-format";
import {
  CHANGED_DATA,
  type DataGuard,
  FILL_COMMAND,
  type FilledMount,
  type FillRequest,
  problemOf,
} from "../../../lib/contracts/fill-request";
import { shellWord } from "../../../lib/contracts/shell-word";
import {
  IMAGE_VOLUMES_PATH,
  imageOf,
  type Mount,
  needsWrapper,
  type TaskInfo,
  volumeResources,
} from "../../runtime/model/definition";
import { fillId, type TaskId } from "../../runtime/model/ids";
import { needsFormat } from "../model/format";
import { isOfVolume, type VolumeUse, withShares } from "../model/volume-use";
import { changedDataText } from "../updates/data-guard";

/** Paths that are symbolic links in most images. */
const LINKED = /^\/var\/(run|lock)(\/|$)/;

/** A definition with the shares that it needs, and with the mounts behind well-known links left to the wrapper, if its agent has that. */
export function forAgent(definition: TaskInfo, use: VolumeUse): TaskInfo {
  const { container, resources } = definition;
  const isWrapped = needsFormat(resources);
  const volumes = container.volumes?.map((mount) =>
    isWrapped && LINKED.test(mount.container_path) ? { ...mount, sub_path: mount.sub_path ?? "" } : mount,
  );
  return {
    ...definition,
    resources: withShares(resources, use),
    container: { ...container, volumes },
  };
}

/** A volume is filled before its folders are, as it would no longer be empty afterwards. */
function inFillOrder({ container }: TaskInfo): Mount[] {
  return (container.volumes ?? []).toSorted((a, b) => (a.sub_path?.length ?? 0) - (b.sub_path?.length ?? 0));
}

/** The path of the host whose place a Compose service's mount takes. With `ComposeMount.VOLUME`, it is filled from the image, and has none. */
function replacedPath({ sub_path = "", fill }: Mount): string | undefined {
  return fill === "never" && sub_path.startsWith("host/")
    ? sub_path.replace(/^host(?:\/(?=~(?:\/|$)))?/, "")
    : undefined;
}

/** The task that checks the paths of another one's volumes, and fills empty ones. It has the same labels, so reports list it as an attempt. */
export function fillDefinition(task: TaskId, definition: TaskInfo, guard?: DataGuard): Partial<TaskInfo> {
  const { agent_id, resources, labels, container } = definition;
  const volumes = inFillOrder(definition);
  const own = volumeResources(resources);
  const isGuarded = ({ mode, container_path }: Mount): boolean =>
    mode === "RW" &&
    !definition.spec?.volumes?.some((one) => one.path === container_path && one.isConcurrent);
  const mounts = volumes.map((mount): FilledMount => ({
    path: mount.container_path,
    subPath: mount.sub_path ?? "",
    fill: mount.fill ?? (own.some((resource) => isOfVolume(mount.host_path, resource)) ? "own" : "shared"),
    except: mount.except,
    mustExist: mount.must_exist,
    replaces: replacedPath(mount),
    isGuarded: (guard && isGuarded(mount)) || undefined,
  }));
  const request: FillRequest = {
    image: imageOf(definition) ?? "",
    followsLinks: needsWrapper(volumes),
    mounts,
    guard,
  };
  return {
    name: "cdktf-mesos-fill",
    task_id: { value: fillId(task) },
    agent_id,
    resources,
    labels,
    command: {
      shell: false,
      user: "root",
      value: FILL_COMMAND[0],
      arguments: [...FILL_COMMAND, JSON.stringify(request)],
    },
    container: {
      type: "MESOS",
      volumes: [
        { container_path: "image", mode: "RO", image: container.mesos?.image },
        ...volumes.map((volume, index) => ({
          container_path: `volume-${index + 1}`,
          mode: "RW" as const,
          host_path: volume.host_path?.replace(/\/data$/, ""),
        })),
      ],
    },
  };
}

/** Why that task has refused a volume, from the message of its last update. */
export function volumeRefusal(definition: TaskInfo, message = ""): string | undefined {
  const code = Number(/^Command exited with status (\d+)$/.exec(message)?.[1]);
  if (code === CHANGED_DATA) return changedDataText(definition.name);
  const refused = problemOf(code);
  const volume = refused && inFillOrder(definition)[refused.index];
  if (refused === undefined || volume === undefined) return undefined;
  const problem = {
    subPath: folderProblem(volume),
    path:
      volume.fill === "never" && volume.is_bind
        ? "is a file in the image and a folder in the volume, or the reverse; a missing source becomes a folder, so create the file and deploy again"
        : "is a file or a symbolic link in the image, or lies behind one; name the real folder",
    lost: `has lost its data or its disk, so its agent lacks ${volume.host_path}; see: npx cdktf-mesos status`,
  }[refused.problem];
  return `the volume at ${JSON.stringify(volume.container_path)} ${problem}`;
}

function folderProblem(mount: Mount): string {
  const [name, replaced] = [mount.host_path?.split("/").slice(-2)[0], replacedPath(mount)];
  if (replaced !== undefined) {
    const [, top = "", path = ""] = /^(~?)\/?(.*)$/s.exec(replaced) ?? [];
    const pack = `sudo tar -cC ${top || "/"} ${shellWord(`./${path}/.`)}`;
    return (
      `would start empty, although its agent has files in ${replaced}. To start without them, give the service ` +
      `mounts: { ${JSON.stringify(mount.container_path)}: ComposeMount.VOLUME }. Otherwise stop what uses them, copy them, and deploy again: ` +
      `npx cdktf-mesos ssh AGENT ${shellWord(pack)} | npx cdktf-mesos cp --archive --volume - ${name}:${top ? "/host/~" : "/host"}`
    );
  }
  return mount.must_exist
    ? `is external, and has no folder on the cluster yet; to start empty, remove 'external' from the file. Otherwise copy its data, and deploy again: ` +
        `npx cdktf-mesos cp --archive --volume FOLDER ${name}:/${mount.sub_path}`
    : `has a file or a symbolic link where its 'subPath' ${JSON.stringify(mount.sub_path)} needs a folder; remove that, or name another folder`;
}

/** The definition as Mesos gets it: without the mounts, if the wrapper must make them. */
export function withMounts(definition: TaskInfo): TaskInfo {
  const { container, container_spec: spec } = definition;
  if (!needsWrapper(container.volumes ?? [])) return definition;
  const volumes = (container.volumes ?? [])
    .map((mount): VolumeMount => ({
      path: mount.container_path,
      folder: mount.host_path ?? "",
      subPath: `/${mount.sub_path ?? ""}`,
      isReadOnly: mount.mode === "RO" || undefined,
      isBind: mount.is_bind,
    }))
    .sort((a, b) => a.path.length - b.path.length);
  return {
    ...definition,
    container_spec: { ...spec, volumes },
    container: { ...container, volumes: undefined },
  };
}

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
