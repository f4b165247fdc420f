/** Mesos calls a task unhealthy after one failed check. Docker waits for `retries` of them, which the script `count-failures` counts. */
import { RETRIES_LABEL, type TaskInfo, valueIn } from "../model/definition";
import type { Host } from "../system/ports";

/** In a folder that only the task's executor sees; see `task-process.sh`. */
const FAILURES_FILE = "/run/cdktf-mesos-task/failures";

/** Seconds that Mesos waits beyond a check's time limit, so that the script ends the check first. */
const MARGIN_SEC = 5;

/** The task's variables must not steer the agent's shell. */
const SHELL = ["env", "-i", "PATH=/usr/bin:/bin", "bash", "--norc", "-c"];

interface Check {
  readonly delay_seconds?: number;
  readonly timeout_seconds?: number;
  readonly command?: { readonly value?: string; readonly arguments?: readonly string[] };
}

/** The definition as Mesos gets it. */
export function withRetries({ files, paths }: Pick<Host, "files" | "paths">, definition: TaskInfo): TaskInfo {
  const retries = valueIn(definition.labels?.labels, RETRIES_LABEL);
  const check: Check = definition.health_check ?? {};
  const { timeout_seconds: limit, command } = check;
  if (retries === undefined || limit === undefined || command?.arguments === undefined) return definition;
  const script = files.read(`${paths.root}/lib/count-failures`);
  if (!script) return definition;
  const words = [
    ...SHELL,
    script,
    "count-failures",
    FAILURES_FILE,
    retries,
    `${limit}`,
    ...command.arguments,
  ];
  const counted: Check = {
    ...check,
    timeout_seconds: limit + MARGIN_SEC,
    command: { ...command, value: "/usr/bin/env", arguments: words },
  };
  return { ...definition, health_check: counted };
}
