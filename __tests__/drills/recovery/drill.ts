import type { Drill } from "../harness";
import type { LabCluster } from "../lab-cluster";

/** Options of a recovery. */
interface RecoveryOptions extends Pick<
  Drill<LabCluster>,
  "masters" | "after" | "lasting" | "playedElsewhere"
> {
  /**
   * Whether every task must go on meanwhile, instead of starting again.
   *
   * @default false
   */
  readonly tasksGoOn?: boolean;
}

/** A drill that causes a fault, from which the cluster must recover by itself. */
export function recovery(
  name: string,
  title: string,
  fault: (cluster: LabCluster) => Promise<void>,
  { tasksGoOn = false, ...options }: RecoveryOptions = {},
): Drill<LabCluster> {
  const recover = async (cluster: LabCluster) => {
    await fault(cluster);
    await cluster.untilHealthy();
  };
  const play = tasksGoOn ? (cluster: LabCluster) => cluster.whileTasksGoOn(() => recover(cluster)) : recover;
  return { ...options, name, title, play };
}

/** The same drill for a subject that has a cluster. */
export function onItsCluster(drill: Drill<LabCluster>): Drill<{ readonly cluster: LabCluster }> {
  return { ...drill, play: ({ cluster }, report) => drill.play(cluster, report) };
}
