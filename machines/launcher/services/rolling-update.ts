/**
 * The order in which an update changes the replicas of a service. Every launcher computes the same order, so an update continues when its
 * deploy is interrupted or another master leads.
 */
import { isSteady, type Task } from "../../runtime/model/view";
import { hasCompleted, type Service } from "../model/declared";

/**
 * - `done`: its wanted version has been healthy for a while or has completed, and no other is left
 * - `begun`: its wanted version has been launched, or nothing else can run it
 * - `missing`: it still has an earlier version, which does not serve
 * - `serving`: that earlier version serves
 */
export type Stage = "done" | "begun" | "missing" | "serving";

/**
 * The stage of each wanted replica, in their order.
 *
 * @param tasks those of the service
 */
export function stagesOf(
  { wanted, installed }: Service,
  tasks: readonly Task[],
  now: number,
  stableSec: number,
): Map<string, Stage> {
  const live = Map.groupBy(
    tasks.filter((task) => task.isLive && !task.isFill),
    (task) => task.replica,
  );
  const definitions = Map.groupBy(installed, ({ replica }) => replica);
  const completed = new Set(installed.filter(hasCompleted).map(({ id }) => id));
  const stages = new Map<string, Stage>();
  for (const { id, replica, hash } of wanted) {
    const all = live.get(replica) ?? [];
    const own = all.filter((task) => task.hash === hash);
    let stage: Stage;
    if (own.length > 0) {
      const isDone = own.length === all.length && own.some((task) => isSteady(task, now, stableSec));
      stage = isDone ? "done" : "begun";
    } else if (completed.has(id)) stage = all.length === 0 ? "done" : "begun";
    else if (all.length > 0) stage = all.some((task) => task.isHealthy) ? "serving" : "missing";
    else stage = definitions.get(replica)?.some((other) => other.id !== id) ? "missing" : "begun";
    stages.set(replica, stage);
  }
  return stages;
}

/**
 * For each replica that may not change yet, one that must be done first.
 *
 * One replica changes alone until it has shown that the version works. After that, a tenth of all may, rounded up. Missing replicas
 * come before serving ones, because changing them causes no downtime.
 */
export function awaitedReplicas(stages: ReadonlyMap<string, Stage>): Map<string, string> {
  const inStage = (stage: Stage): string[] => [...stages.keys()].filter((one) => stages.get(one) === stage);
  const atOnce = inStage("done").length > 0 ? Math.ceil(stages.size / 10) : 1;
  const begun = inStage("begun");
  const queue = [...begun, ...inStage("missing"), ...inStage("serving")];
  return new Map(queue.slice(Math.max(atOnce, begun.length)).map((replica) => [replica, queue[0] ?? ""]));
}

/** Whether an update is complete. */
export function areAllDone(stages: ReadonlyMap<string, Stage>): boolean {
  return [...stages.values()].every((stage) => stage === "done");
}
