import type { TaskAutoscaling } from "../task-properties/task-autoscaling";
import type { LoadPolicy } from "../../../contracts/definition-format";

/** The `autoscaling` of a task as the launchers get it. It is no part of the definition, so a change restarts nothing. */
export function loadPolicyOf(autoscaling: TaskAutoscaling): LoadPolicy {
  return {
    minReplicas: autoscaling.minReplicas ?? 1,
    cpuPercent: autoscaling.targetCpuPercent,
    requestsPerSec: autoscaling.targetRequestsPerSec,
    upSec: autoscaling.scaleUpAfterSec ?? 30,
    downSec: autoscaling.scaleDownAfterSec ?? 300,
  };
}
