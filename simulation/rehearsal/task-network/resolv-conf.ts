import { LABELS } from "../../../lib/contracts/definition-format";
import { APPLICATION_DNS } from "../../../lib/contracts/ports";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { TaskInfo } from "../../mesos/task-info";

/** The application of a task and then its aliases, or nothing. */
export function namesOf({ container }: TaskInfo): readonly string[] {
  const labels = container?.network_infos?.[0]?.labels?.labels;
  return labels?.find(({ key }) => key === LABELS.names)?.value?.split(" ") ?? [];
}

/**
 * `/etc/resolv.conf` of a task, which also finds other tasks by names without their domain.
 *
 * @param nameServer that of its agent
 */
export function taskResolvConf(task: TaskInfo, nameServer: string): string {
  return namesOf(task).length > 0
    ? `nameserver ${APPLICATION_DNS}\nsearch .\noptions ndots:0\n`
    : `nameserver ${nameServer}\nsearch ${TASK_DOMAIN}\n`;
}
