import type { PartLab } from "../part";
import type { Drill } from "./drill";
import type { LabCluster } from "../lab-cluster";
import { timed } from "../outcome";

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
  { step, interrupt }: Pick<PartLab, "step" | "interrupt">,
): Promise<void> {
  for (const drill of drills.filter(({ masters }) => masters <= cluster.masters.length)) {
    if (interrupt.happened) break;
    const succeeded = await step(drill.title, () => drill.play(cluster));
    if (!succeeded && !(await isHealthyAgain(cluster))) break;
  }
}

async function isHealthyAgain(cluster: LabCluster): Promise<boolean> {
  await Promise.all(cluster.all.map((machine) => machine.switchOn()));
  const { failure } = await timed("", () => cluster.untilHealthy());
  return failure === undefined;
}
