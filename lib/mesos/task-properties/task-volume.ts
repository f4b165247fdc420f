import { posix } from "node:path";
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateKind } from "../../private/property-kinds";
import type { IVolume } from "../volumes/volume";
import type { CompleteTask } from "./task-rules";
import { UpdateStrategy } from "./update-strategy";

/** A volume of a task, and where the task finds it. */
export interface TaskVolume {
  /** The volume, from `addVolume` of the task's cluster, or from `Volume.fromId`. */
  readonly volume: IVolume;
  /**
   * Folder in the container, like `/var/lib/postgresql/data`. An empty volume gets the files that the image has there, with their owners
   * and modes. No part of the path may be a symbolic link in the image.
   */
  readonly path: string;
  /**
   * Whether the task can only read it.
   *
   * @default false
   */
  readonly readOnly?: boolean;
}

/** Highest number of volumes of a task: `fill-volumes` of the launcher has an exit code for each. */
const MOST_VOLUMES = 32;

/** Paths that Mesos mounts in every container. */
const MOUNTED = ["/dev", "/proc", "/sys", "/mnt/mesos", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"];

/** @throws ValidationError when an entry has no volume, or a path at which none can be mounted */
export function validateVolumes(scope: Construct, property: string, volumes: TaskVolume[]): void {
  if (volumes.length > MOST_VOLUMES) {
    throw new ValidationError(scope, `'${property}' must be at most ${MOST_VOLUMES}, got ${volumes.length}`);
  }
  const taken = [...MOUNTED];
  for (const { volume, path } of volumes) {
    if ((volume as Partial<IVolume> | undefined)?._place === undefined) {
      throw new ValidationError(
        scope,
        `'${property}.volume' must be a result of addVolume, got something else; write each entry as { volume, path }`,
      );
    }
    validatePath(scope, `${property}.path`, path, taken);
    taken.push(path);
  }
}

function validatePath(scope: Construct, property: string, path: string, taken: readonly string[]): void {
  validateKind(scope, property, path, { kind: "text", isRequired: true });
  if (Token.isUnresolved(path)) {
    throw new ValidationError(
      scope,
      `'${property}' must be known at synth, got a token; give the string itself`,
    );
  }
  const refuse = (rule: string) =>
    new ValidationError(scope, `'${property}' must ${rule}, got ${JSON.stringify(path)}`);
  if (!/^(?:\/[^/\p{Cc}\p{Cs}]+)+$/u.test(path) || posix.normalize(path) !== path || path.length > 255) {
    throw refuse(
      'be a folder like "/var/lib/data", of at most 255 characters, without "..", "." or a final slash',
    );
  }
  const other = taken.find((one) => `${one}/`.startsWith(`${path}/`) || path.startsWith(`${one}/`));
  if (other !== undefined)
    throw refuse(`not contain ${JSON.stringify(other)} or be in it, as that is mounted too`);
}

/**
 * Refuses settings with which two copies could write to a volume, and volumes of another cluster or on several agents.
 *
 * @throws ValidationError naming the property, the value and the fix
 */
export function validateVolumeUse(scope: Construct, task: CompleteTask): void {
  const { volumes, replicas, updateStrategy, cluster, agentGroup } = task;
  if (volumes.length === 0) return;
  const refuse = (message: string) => new ValidationError(scope, message);
  if (replicas !== 1) {
    throw refuse(
      `'replicas' must be 1 with 'volumes', got ${replicas}; declare a task and a volume for each copy`,
    );
  }
  if (updateStrategy === UpdateStrategy.START_FIRST) {
    throw refuse(
      "'updateStrategy' must be STOP_FIRST with 'volumes', got START_FIRST; only one copy may use a volume",
    );
  }
  const foreign = volumes.find(({ volume }) => volume._place.cluster !== cluster);
  if (foreign !== undefined) {
    throw refuse(
      `'volumes' must belong to 'cluster', got ${foreign.volume.node.path}; use the cluster that has added it, or Volume.fromId for an imported one`,
    );
  }
  const hosts = [...new Set(volumes.map(({ volume }) => volume._place.host))];
  if (hosts.length > 1) {
    throw refuse(`'volumes' must be on one agent, got ${hosts.join(" and ")}; give them the same one`);
  }
  const { offered, host, agentGroup: group } = (volumes[0] as TaskVolume).volume._place;
  if (offered !== undefined && agentGroup !== undefined && agentGroup !== group) {
    throw refuse(
      `'agentGroup' must be that of ${host}, which holds 'volumes', got ${JSON.stringify(agentGroup)}; ` +
        "give the volumes the same 'agentGroup'",
    );
  }
}
