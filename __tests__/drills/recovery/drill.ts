import type { LabCluster } from "../lab-cluster";
import type { Listed } from "../part";

/** A fault or a check on a cluster, and the result it must have. */
export interface Drill extends Listed {
  /** Number of masters the cluster must have at least. */
  readonly masters: number;
  /** Whether CI plays it. CI skips drills that take longer than a minute or are part of another drill. */
  readonly short: boolean;
  /** Whether it checks a setting that only machines on AWS have: a host of your own keeps its logins, updates and ports. */
  readonly onlyOnAws?: true;
  /**
   * Plays it, and waits for the expected result.
   *
   * @throws Error with the last observation, when that result does not come
   */
  readonly play: (cluster: LabCluster) => Promise<void>;
}

/** Options of a recovery. */
interface RecoveryOptions extends Partial<Pick<Drill, "masters" | "short">> {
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
  { masters = 1, short = true, tasksGoOn = false }: RecoveryOptions = {},
): Drill {
  const recover = async (cluster: LabCluster) => {
    await fault(cluster);
    await cluster.untilHealthy();
  };
  const play = tasksGoOn ? (cluster: LabCluster) => cluster.whileTasksGoOn(() => recover(cluster)) : recover;
  return { name, title, masters, short, play };
}
