import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { deterministicGzip } from "../machine/cloud-config";
import { validateTaskName } from "../task/properties/text-checks";
import { shellWord } from "../contracts/shell-word";
import type { NamedTask } from "./monitoring-props";
import type { OwnTask } from "./own-tasks";
import { plural } from "../contracts/plural";
import { validateWholeNumber } from "../private/value-checks";

/** Linux allows 128 KiB for an argument, and Mesos needs some of that itself. */
const MOST_BYTES = 115_000;

/** Refuses tasks with which Prometheus would not start, or would find nothing. */
export function validateTasks(scope: IConstruct, tasks: readonly NamedTask[]): void {
  const names = tasks.map(({ taskName }) => taskName);
  for (const { taskName, copies = 1, metricsPort = 1 } of tasks) {
    validateTaskName(scope, taskName);
    validateWholeNumber(scope, "tasks.copies", copies, [1, 1000]);
    validateWholeNumber(scope, "tasks.metricsPort", metricsPort, [1, 65535]);
  }
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice !== undefined) {
    throw new ValidationError(
      scope,
      `'tasks' must name each task once, got ${JSON.stringify(twice)} twice; "monitoring" and "agent-metrics" are ` +
        "tasks of its own",
    );
  }
}

/**
 * Returns a Prometheus that Mesos can start. If its settings are too large for that, they are compressed, and its command unpacks them.
 *
 * @param count number of the tasks that it watches
 * @throws ValidationError if they are too large even then
 */
export function fitSize(scope: IConstruct, task: OwnTask, count: number): OwnTask {
  if (bytesOf(task) <= MOST_BYTES) return task;
  const packed = compressed(task);
  const bytes = bytesOf(packed);
  if (bytes <= MOST_BYTES) return packed;
  throw new ValidationError(
    scope,
    `'tasks' must fit into ${MOST_BYTES} bytes of settings, together with 'charts', got ${bytes} for ${plural(count, "task")}; ` +
      "watch fewer tasks",
  );
}

function compressed(task: OwnTask): OwnTask {
  const { CONFIG = "", ...environment } = task.environment ?? {};
  const script = deterministicGzip(`CONFIG=${shellWord(CONFIG)}\n${task.shellCommand}`).toString("base64");
  return { ...task, environment, shellCommand: `eval "$(echo ${script} | base64 -d | gunzip)"` };
}

/**
 * The executor passes the command in one argument, as JSON, with the variables in it twice.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/launcher/executor.cpp `launchTaskSubprocess`
 */
function bytesOf({ shellCommand, environment }: OwnTask): number {
  return Buffer.byteLength(JSON.stringify([shellCommand, environment, environment]));
}
