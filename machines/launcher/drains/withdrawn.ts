import type { Task } from "../../runtime/model/view";

/**
 * Selects the tasks that get no new connections before their agent reboots. A service without a route and without a replica elsewhere,
 * such as a database, serves until the end, as open requests need it.
 */
export function withdrawnFrom(agent: string, tasks: readonly Task[]): (task: Task) => boolean {
  const elsewhere = new Set(
    tasks.filter((task) => task.isLive && task.agent !== agent).map(({ service }) => service),
  );
  return (task) => task.agent === agent && (task.route !== undefined || elsewhere.has(task.service));
}
