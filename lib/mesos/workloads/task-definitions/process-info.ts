/** How a task's program is started, stopped and checked: the settings for `task-process.sh` on the agents. */
import type { TaskSettings } from "../task-properties/task-rules";
import {
  ARGS_VARIABLE,
  COMPLETE_VARIABLE,
  HEALTH_CHECK_VARIABLE,
  WORKDIR_VARIABLE,
} from "../../../contracts/definition-format";

/** The variables of a task that tell its agent about its process. */
export function processVariables(spec: TaskSettings): Record<string, string> {
  const { isPlainMesos, args, workingDirectory, stopSignal, healthCheck } = spec;
  const source = healthCheck?._source(isPlainMesos);
  return {
    // Mesos puts them after the entrypoint, or else after the first word of the image's command.
    ...(!isPlainMesos && args !== undefined && { [ARGS_VARIABLE]: `${args.length}` }),
    ...(workingDirectory !== undefined && { [WORKDIR_VARIABLE]: workingDirectory }),
    ...(stopSignal !== undefined && { CDKTF_MESOS_STOP_SIGNAL: stopSignal }),
    ...(source !== undefined && { [HEALTH_CHECK_VARIABLE]: source }),
    ...(spec.mayComplete && { [COMPLETE_VARIABLE]: "true" }),
  };
}
