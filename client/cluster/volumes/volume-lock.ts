/**
 * Lets one operation at a time run on a volume, from whichever computer.
 *
 * A session of the script `volume-data` keeps a lock on the agent, so that lock ends with the command. The session may also end too
 * early. Each step that changes the volume therefore names its operation, and the script refuses it once another has had the lock.
 */
import { randomBytes } from "node:crypto";
import { progress } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { firstLine } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";
import { type HeldVolume, startLockSession } from "./volume-data";

/** The name of an operation in messages. */
export type OperationKind = "backup" | "restore" | "recovery" | "move" | "deletion";

/** How often the session hears from this process, in milliseconds. It gives the lock up after two silent minutes. */
const ALIVE_MS = 20_000;

/** The answer of the script's step `keep-turn`. */
interface Turn {
  readonly isHeld?: boolean;
  readonly holder?: OperationKind | "";
}

/** An operation on volumes. */
export interface Operation {
  readonly kind: OperationKind;
  /** Ends the wait for another operation. */
  readonly signal?: AbortSignal;
}

/**
 * Does some work while no other operation can run on a volume. A backup waits for any other operation, and any other for a backup.
 *
 * @throws Error if another operation is changing the volume, and this one would too
 */
export async function holdingVolume<T>(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  { kind, signal }: Operation,
  work: (volume: HeldVolume) => Promise<T>,
): Promise<T> {
  const held = { ...volume, operation: `${kind}-${randomBytes(8).toString("hex")}` };
  for (let tries = 0; ; tries++) {
    signal?.throwIfAborted();
    const session = startLockSession(cluster, held);
    const alive = setInterval(() => session.input.write("\n"), ALIVE_MS);
    try {
      const { isHeld, holder } = JSON.parse((await firstLine(session)) || "{}") as Turn;
      if (isHeld) return await work(held);
      await session.ended;
      // An operation that is cleaning up has no name any more.
      const other = holder || undefined;
      if (other !== undefined && other !== "backup" && kind !== "backup")
        throw new Error(
          `a ${other} of ${volume.name} is running; wait until it has ended, and run this command again`,
        );
      if (tries === 0) progress(`waiting for a running ${other ?? "operation"} of ${volume.name}`);
    } finally {
      clearInterval(alive);
      session.input.end();
      await session.ended.catch(() => undefined);
    }
  }
}

/** The same for several volumes. */
export function holdingVolumes<T>(
  cluster: DeployedCluster,
  [first, ...others]: readonly DeployedVolume[],
  operation: Operation,
  work: (volumes: HeldVolume[]) => Promise<T>,
): Promise<T> {
  if (first === undefined) return work([]);
  return holdingVolume(cluster, first, operation, (one) =>
    holdingVolumes(cluster, others, operation, (rest) => work([one, ...rest])),
  );
}
