/** The definition that the launcher derives from a task's properties. */
import type { TaskInfo } from "../../lib/contracts/definition-format";
import { taskInfo as derived } from "../../machines/protocol/task-info";
import { type TaskSpec, versionOf } from "../../lib/contracts/task-spec";
import { type JobSpec, specOfJob } from "../../lib/workloads/jobs/job-spec";
import { renderServiceSpec } from "../../lib/task/definition/render-spec";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { sha256 } from "../../lib/contracts/hash";

/** The TaskInfo of a task with this spec. */
export function infoOf(spec: TaskSpec, id = spec.name): TaskInfo {
  const version = versionOf(spec);
  return derived(version, id, sha256(JSON.stringify(version)));
}

/** The TaskInfo of a service's replica. */
export function taskInfo(task: TaskSettings, replica: string): TaskInfo {
  return infoOf(renderServiceSpec(task), replica);
}

/** The TaskInfo of a job. */
export function jobInfo(job: JobSpec): TaskInfo {
  return infoOf(specOfJob(job));
}
