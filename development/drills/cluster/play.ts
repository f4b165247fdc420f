import type { Drill } from "./drill";
import type { LabCluster } from "../lab-cluster";
import { type Outcome, recorder, timed } from "../outcome";

/** Callbacks of a run of drills. */
export interface Watcher {
  /** Prints a line for each drill. */
  readonly print: (line: string) => void;
  /** Whether to stop before the next drill. */
  readonly stopped: () => boolean;
}

/**
 * Plays drills one after another on a healthy cluster. Drills that need more masters than it has are left out.
 *
 * After a failed drill, the others are played only if the cluster recovers. Otherwise their failures might be caused by that
 * drill.
 *
 * @param cluster one that has remembered its tasks right after a deploy, when all of them served
 */
export async function playDrills(
  drills: readonly Drill[],
  cluster: LabCluster,
  { print, stopped }: Watcher,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const run = recorder(outcomes, print);
  for (const drill of drills.filter(({ masters }) => masters <= cluster.masters.length)) {
    if (stopped()) break;
    const succeeded = await run(drill.title, () => drill.play(cluster));
    if (!succeeded && !(await isWellAgain(cluster))) break;
  }
  return outcomes;
}

async function isWellAgain(cluster: LabCluster): Promise<boolean> {
  await Promise.all(cluster.all.map((machine) => machine.switchOn()));
  const { failure } = await timed("", () => cluster.untilWell());
  return failure === undefined;
}
