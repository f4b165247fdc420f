/**
 * Lets one operation at a time run on a volume. Besides its lease on the masters, it has a lock on the agent, which also keeps scheduled
 * backups away, and works while no master answers.
 *
 * A session of the script `volume-data` holds that lock, so it ends with the command. The session may also end too
 * early. Each action that changes the volume therefore names its operation, and the script refuses it once another has had the lock.
 */
import { randomBytes } from "node:crypto";
import { progress } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { type Intent, operating } from "../operations";
import { firstLine } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";
import { type LockedVolume, startLockSession } from "./volume-data";

/** How often the session hears from this process, in milliseconds. It gives the lock up after two silent minutes. */
const ALIVE_MS = 20_000;

/** The response to the script's action `lock-session`. */
interface LockResponse {
  readonly isHeld?: boolean;
  readonly holder?: string;
}

/** An operation on volumes. */
export type Operation = Omit<Intent, "volumes">;

/**
 * Does some work while no conflicting operation can run on these volumes or their services.
 *
 * @throws Error if one runs, and this one does not wait for it
 */
export function withVolumeLocks<T>(
  cluster: DeployedCluster,
  volumes: readonly DeployedVolume[],
  operation: Operation,
  work: (volumes: LockedVolume[]) => Promise<T>,
): Promise<T> {
  const lockAll = ([first, ...others]: readonly DeployedVolume[], locked: LockedVolume[]): Promise<T> =>
    first === undefined
      ? work(locked)
      : locking(cluster, first, operation, (one) => lockAll(others, [...locked, one]));
  if (volumes.length === 0) return work([]);
  return operating(cluster, { ...operation, volumes: volumes.map(({ name }) => name) }, () =>
    lockAll(volumes, []),
  );
}

/** The same for one volume. */
export function withVolumeLock<T>(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  operation: Operation,
  work: (volume: LockedVolume) => Promise<T>,
): Promise<T> {
  return withVolumeLocks(cluster, [volume], operation, ([locked]) => work(locked as LockedVolume));
}

async function locking<T>(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  { kind, signal }: Operation,
  work: (volume: LockedVolume) => Promise<T>,
): Promise<T> {
  const locked = { ...volume, operation: `${kind}-${randomBytes(8).toString("hex")}` };
  for (let tries = 0; ; tries++) {
    signal?.throwIfAborted();
    const session = startLockSession(cluster, locked);
    const alive = setInterval(() => session.input.write("\n"), ALIVE_MS);
    try {
      const { isHeld, holder } = JSON.parse((await firstLine(session)) || "{}") as LockResponse;
      if (isHeld) return await work(locked);
      await session.ended;
      // An operation that is cleaning up has no name any more.
      if (tries === 0) progress(`waiting for a running ${holder || "operation"} of ${volume.name}`);
    } finally {
      clearInterval(alive);
      session.input.end();
      await session.ended.catch(() => undefined);
    }
  }
}
