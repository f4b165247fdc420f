/** How a task uses its volumes: alone, or beside the tasks that its stack declares with the same ones. */
import type { ListedMount } from "../../protocol/requests/status";
import { concurrentResources } from "../../../lib/contracts/task-spec";
import {
  IMAGE_VOLUMES_PATH,
  type Mount,
  sharedResource,
  type TaskInfo,
  volumeResources,
} from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import { readScale } from "./scale";
import { sharersOf } from "./sharers";

/** The least amount that Mesos counts, so a thousand tasks can share a volume. */
const SHARE = 0.001;

/** The services and jobs that may run beside a task, by the resource of each of its volumes. Its own name stands for its replicas. */
export type VolumeUse = ReadonlyMap<string, readonly string[]>;

/**
 * The sharers are no part of the definition, so a running task keeps that when they change.
 *
 * @param replicas the number to which the service is scaled, if it is
 */
export function readVolumeUse(
  host: Store,
  service: string,
  definition: TaskInfo,
  replicas = readScale(host, service)?.replicas,
): VolumeUse {
  return new Map(
    volumeResources(definition.resources).map((resource) => {
      const others = sharersOf(host, service, resource);
      return [resource, isConcurrent(definition, resource, replicas) ? [...others, service] : others];
    }),
  );
}

function isConcurrent(definition: TaskInfo, resource: string, replicas = 1): boolean {
  const { spec } = definition;
  if (spec?.job !== undefined) return false;
  if (spec !== undefined && concurrentResources(spec).includes(resource)) return true;
  const own = definition.container.volumes?.filter((one) => isOfVolume(one.host_path, resource));
  // Each replica has its own folder for the volumes of its image. A spec with several replicas marks that mount as concurrent.
  const isSafe = ({ mode, container_path: path }: Mount): boolean =>
    mode === "RO" || (replicas > 1 && path === IMAGE_VOLUMES_PATH);
  return own !== undefined && own.length > 0 && own.every(isSafe);
}

/** The mounts of a definition, as `status` lists them; undefined without any. */
export function listedMounts(definition: TaskInfo | undefined): ListedMount[] | undefined {
  return definition?.container?.volumes?.map((mount) => ({
    name: volumeNameOf(mount.host_path) ?? "",
    path: mount.container_path,
    subPath: mount.sub_path,
  }));
}

function volumeNameOf(hostPath: string | undefined): string | undefined {
  return hostPath?.split("/").slice(-2)[0];
}

/** Whether a folder has the data of the volume with this resource, which is named like `volume-NAME@AGENT`. */
export function isOfVolume(hostPath: string | undefined, resource: string): boolean {
  return resource.split("@")[0] === `volume-${volumeNameOf(hostPath)}`;
}

/** The resources that a task asks Mesos for. It takes a whole volume if it shares it with nobody. */
export function withShares(resources: TaskInfo["resources"], use: VolumeUse): TaskInfo["resources"] {
  return resources.map((resource) =>
    use.get(resource.name)?.length
      ? { name: sharedResource(resource.name), type: "SCALAR", scalar: { value: SHARE } }
      : resource,
  );
}

/** Whether a task of another service, or another replica, must not run beside the task with this use. */
export function isRival(use: VolumeUse, service: string | undefined, volumes: readonly string[]): boolean {
  // Stryker disable next-line StringLiteral: any text that is no service's name has the same effect
  return volumes.some((volume) => use.get(volume)?.includes(service ?? "") === false);
}
