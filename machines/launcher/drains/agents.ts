import type { MasterState } from "../../runtime/model/mesos-json";
import type { Task } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";

/** The registered agents, and those that have not registered with a new leader yet. */
export function knownAgents(state: MasterState): { readonly id: string; readonly hostname: string }[] {
  return [...(state.slaves ?? []), ...(state.recovered_slaves ?? [])];
}

/** The ids of the agents at an address: one may have come back under another id. Undefined if no leader answers. */
export async function agentsAt({ mesos }: Host, address: string): Promise<string[] | undefined> {
  const state = await mesos.state();
  const agents = state && knownAgents(state);
  return agents?.filter(({ hostname }) => hostname === address).map(({ id }) => id);
}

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
