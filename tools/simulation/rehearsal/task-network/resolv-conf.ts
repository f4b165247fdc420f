import { TASK_DOMAIN } from "../../../cluster-client/nodes";
import type { TaskInfo } from "../../mesos/task-info";
import { namesOf } from "./application-names";

/** `/etc/resolv.conf` of an agent. Queries use TCP, because a machine's listeners support nothing else. */
export const RESOLV_CONF = "nameserver 127.0.0.1\noptions use-vc\n";

/** The name server of a task in an application. */
export const APPLICATION_DNS = "127.0.0.11";

/**
 * The address at which a task reaches the DNS of its agent. Simulated images share the machine's network, so only this address shows which
 * of them asks.
 *
 * @param isWhole whether it runs in a real image, with a network of its own
 */
export function nameServerOf(task: TaskInfo, address: string, isWhole: boolean): string {
  if (namesOf(task).length > 0) return isWhole ? APPLICATION_DNS : address;
  return isWhole ? "169.254.1.1" : "127.0.0.1";
}

/** `/etc/resolv.conf` of a task, which also finds other tasks by names without their domain. */
export function taskResolvConf(task: TaskInfo, nameServer: string): string {
  const search = namesOf(task).length > 0 ? "search .\noptions ndots:0" : `search ${TASK_DOMAIN}`;
  return `nameserver ${nameServer}\noptions use-vc\n${search}\n`;
}
