/** Decides which containers or volumes the arguments of `cp` mean. */
import { posix } from "node:path";
import type { VolumeMount } from "../../../machines/agent/copy/messages";
import { IMAGE_VOLUMES_PATH, imageVolumesFolder } from "../../../lib/contracts/definition-format";
import { replicaName, type ReplicaStatus } from "../../../client/cluster/replicas";
import { fullName } from "../../../client/cluster/service-names";
import type { Declarations } from "../../deploy/summary/declarations";
import { COMMAND } from "../../../client/terminal/print";

/** The two arguments. `name` and `path` are the parts of the one that means the cluster. */
export interface Ends {
  readonly isUpload: boolean;
  readonly local: string;
  readonly name: string;
  readonly path: string;
}

/** A volume, or a folder of it, and where paths expect it. */
export interface VolumeView {
  readonly volume: string;
  readonly mount: VolumeMount;
  readonly others: readonly string[];
  readonly isOfImage?: boolean;
}

/** @throws Error unless exactly one argument is NAME:PATH */
export function endsOf(source: string, target: string): Ends {
  const [from, to] = [source, target].map((arg) => /^([^./:][^/:]*):(.*)$/s.exec(arg));
  const [, name, path = ""] = from ?? to ?? [];
  const got = `got ${JSON.stringify(source)} and ${JSON.stringify(target)}`;
  if (name === undefined) throw new Error(`one argument must be SERVICE:PATH or VOLUME:PATH, ${got}`);
  if (from && to)
    throw new Error(
      `one argument must be local, ${got}; put ./ before a local name with a colon, or connect two copies with - and a pipe`,
    );
  const local = from ? target : source;
  if (local === "" || path === "") throw new Error(`a path must not be empty, ${got}`);
  return { isUpload: !from, local, name, path };
}

/**
 * The volume of the cluster with this name, or else that of a Compose file, which is a folder in one.
 *
 * @throws Error if several applications have one with this name, or it is not in one folder
 */
export function volumeView(
  name: string,
  volumes: readonly string[],
  replicas: readonly ReplicaStatus[],
  declarations?: Declarations,
): VolumeView | undefined {
  const view = (volume: string, subPath = "") => ({ volume, mount: { path: "/", subPath }, others: [] });
  if (volumes.includes(name)) return view(name);
  const found = new Map(
    namedMounts(replicas, declarations)
      .filter(({ own }) => own === name)
      .map(({ service, volume, path, subPath, inner }) => {
        if (!subPath.endsWith(inner))
          throw new Error(
            `'dataFolders' keeps ${name}${inner} apart from the rest of ${name}; name a service, as in ${service}:${path}`,
          );
        const folder = subPath.slice(0, subPath.length - inner.length);
        return [`${volume}:/${folder}`, view(volume, folder)] as const;
      }),
  );
  if (found.size > 1)
    throw new Error(`${JSON.stringify(name)} could mean ${[...found.keys()].join(" or ")}; use one of these`);
  if (found.size === 1) return [...found.values()][0];
  const full = fullName(name, volumes);
  return full === undefined ? undefined : view(full);
}

/** The named volumes of Compose files that replicas mount. */
export function composeVolumes(replicas: readonly ReplicaStatus[], declarations?: Declarations): string[] {
  return [...new Set(namedMounts(replicas, declarations).map(({ own }) => own))];
}

/** `own` is the volume's name in its Compose file, and `inner` the `subpath` of the mount. */
function namedMounts(
  replicas: readonly ReplicaStatus[],
  declarations?: Declarations,
): Record<"service" | "volume" | "path" | "subPath" | "own" | "inner", string>[] {
  return replicas.flatMap(({ service, volumes: mounts = [] }) => {
    const keys = new Map(declarations?.get(service)?.policy?.origin?.folderKeys);
    return mounts.flatMap(({ name: volume, path, subPath = "" }) => {
      const [, own, inner = ""] =
        /^(?:[^/]+\/)?volumes\/([^/]+)(.*)/.exec(keys.get(subPath) ?? subPath) ?? [];
      return own === undefined ? [] : { service, volume, path, subPath, own, inner };
    });
  });
}

/**
 * The volume in which a replica that does not run has a path.
 *
 * @param outage why Mesos cannot tell whether it runs
 * @throws Error if it has none there
 */
export function stoppedView(replica: ReplicaStatus, path: string, outage?: string): VolumeView {
  const mounts = [...(replica.volumes ?? [])].sort((a, b) => b.path.length - a.path.length);
  const inner = mounts.find((mount) => posix.join("/", path, "/").startsWith(posix.join(mount.path, "/")));
  const mount = inner ?? mounts.find((one) => one.path === IMAGE_VOLUMES_PATH);
  if (mount === undefined && outage !== undefined)
    throw new Error(`${JSON.stringify(path)} is in no volume of ${replicaName(replica)}, and ${outage}`);
  if (mount === undefined)
    throw new Error(
      `${replicaName(replica)} does not run, and ${JSON.stringify(path)} is in none of its volumes; start it first: npx ${COMMAND} start ${replica.service}`,
    );
  const { name: volume, subPath = "" } = mount;
  const others = mounts.filter((one) => one !== mount).map((one) => one.path);
  if (inner !== undefined) return { volume, others, mount: { path: inner.path, subPath } };
  const number = replicaName(replica).slice(replica.service.length + 1);
  return {
    volume,
    others,
    isOfImage: true,
    mount: { path: "/", subPath: imageVolumesFolder(subPath, Number(number)) },
  };
}
