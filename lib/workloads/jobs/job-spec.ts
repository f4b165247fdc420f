import type { Construct } from "constructs";
import type { TaskSpec } from "../../contracts/task-spec";
import { invalid } from "../../private/value-checks";
import { type PropertyKinds, validateKinds } from "../../private/property-kinds";
import { renderCommonSpec } from "../../task/definition/render-spec";
import { withMounts } from "../../task/definition/mount-info";
import { wholeNumber } from "../../task/properties/number-checks";
import { type CompleteTask, DEFAULT_START_TIMEOUT_SEC } from "../../task/properties/task-rules";
import { resolveTask } from "../../task/properties/resolve-task";
import { validateTaskName } from "../../task/properties/text-checks";
import type { MesosJobProps } from "./mesos-job-props";
import { validateSchedule } from "./schedule-checks";

/** A job with defaults applied. */
export interface JobSpec {
  /** The properties that it shares with a service. */
  readonly task: CompleteTask;
  /** A calendar event of systemd. */
  readonly schedule?: string;
  readonly timeZone?: string;
  readonly runOnDeploy: boolean;
  readonly timeLimitSec: number;
  readonly tries: number;
}

const OWN: PropertyKinds<MesosJobProps> = {
  schedule: "text",
  timeZone: "text",
  runOnDeploy: "flag",
  timeLimitSec: "number",
  tries: "number",
  startTimeoutSec: "number",
};

/**
 * Checks the props of a job and applies their defaults.
 *
 * @param amend as for `resolveTask`
 */
export function jobSpec(
  scope: Construct,
  props: MesosJobProps,
  amend?: (task: CompleteTask) => CompleteTask,
): JobSpec {
  validateKinds(scope, props, { required: { jobName: "text" }, optional: OWN });
  const { jobName, timeZone, timeLimitSec = 3600, tries = 1 } = props;
  const { runOnDeploy = props.schedule === undefined, startTimeoutSec = DEFAULT_START_TIMEOUT_SEC } = props;
  validateTaskName(scope, jobName, "jobName");
  const schedule = validateSchedule(scope, props.schedule, timeZone);
  wholeNumber(1, 7 * 86400)(scope, "timeLimitSec", timeLimitSec);
  wholeNumber(1, 100)(scope, "tries", tries);
  wholeNumber(1, 86400)(scope, "startTimeoutSec", startTimeoutSec);
  const task = withMounts(
    scope,
    resolveTask(scope, { ...props, taskName: jobName, fixedAddress: false }, amend),
  );
  if (task.links.some(({ restartAfter }) => restartAfter))
    throw invalid(scope, "links.restartAfter", "be false for a job", true, "use 'startAfter'");
  return { task, schedule, timeZone, runOnDeploy, timeLimitSec, tries };
}

/** The spec of a job. */
export function specOfJob({ task, tries, timeLimitSec, timeZone = "UTC", schedule }: JobSpec): TaskSpec {
  const { startTimeoutSec } = task;
  return { ...renderCommonSpec(task), job: { tries, timeLimitSec, startTimeoutSec, timeZone, schedule } };
}
