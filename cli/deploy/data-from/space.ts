/** Decides whether the copies fit. On a shared agent, a full disk would also stop the source. */
import type { Measures } from "../../../client/cluster/volumes/volume-data";
import { sizeText } from "../../../lib/contracts/upload-format";

/** A copy leaves this many bytes free, and a share of its size for the jobs and migrations. */
const [SPARE_BYTES, SPARE_SHARE] = [256 * 2 ** 20, 0.1];

/** The copy of one volume. */
export interface Demand {
  /** The target's volume, and its agent. */
  readonly name: string;
  readonly agent: string;
  readonly bytes: number;
  readonly target: Measures;
  /** The source's volume, if it is on that agent, and makes a local copy first. */
  readonly neighbour?: Measures;
}

/**
 * Volumes are copied one after another, beside their old data.
 *
 * @returns the first problem; undefined if all fit
 */
export function spaceProblem(demands: readonly Demand[]): string | undefined {
  for (const same of Map.groupBy(demands, ({ agent, target }) => `${agent} ${target.disk.id}`).values()) {
    const { agent, target } = same[0] as Demand;
    const bytes = same.reduce((sum, one) => sum + one.bytes, 0);
    const temporary = Math.max(...same.map(({ neighbour }) => temporaryBytes(neighbour, target.disk.id)));
    const needed = Math.ceil(bytes * (1 + SPARE_SHARE)) + temporary + SPARE_BYTES;
    if (needed <= target.disk.freeBytes) continue;
    const names = same.map(({ name }) => name).join(", ");
    return `the copy of ${sizeText(bytes)} for ${names} needs ${sizeText(needed)} on ${agent}, which has ${sizeText(target.disk.freeBytes)} free`;
  }
  return undefined;
}

/** The script `volume-data` prefers the agent's own disk for the local copy. */
function temporaryBytes(source: Measures | undefined, disk: number): number {
  if (source === undefined) return 0;
  const place = source.agentDisk.freeBytes >= source.bytes + SPARE_BYTES ? source.agentDisk : source.disk;
  return place.id === disk ? source.bytes : 0;
}
