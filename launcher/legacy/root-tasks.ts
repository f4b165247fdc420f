/**
 * Needed by releases 0.1.0 and 5f41f44, which gave tasks no user. Such tasks keep running as root until their definition changes, so
 * that they can still read their files.
 *
 * A master that was replaced gets such a definition again, and so does one that returns to it after a bad update. Only Mesos still
 * knows how it ran.
 */
import type { Service } from "../model/declared";
import { labelIn } from "../model/definition";
import {
  type AgentState,
  endpointOf,
  type FrameworkJson,
  type MasterState,
  type TaskJson,
} from "../model/mesos-json";
import { groupBy } from "../model/view";
import type { Host } from "../system/ports";
import { sha256 } from "../commands/upload";

/** The runs that Mesos knows, by the hashes of their definitions. */
export type Runs = ReadonlyMap<string, readonly TaskJson[]>;

/**
 * Whether the last run of a definition had no user. A further replica is like the first one.
 *
 * @param line the uploaded definition
 */
export function ranAsRoot(runs: Runs, name: string, replica: string, line: string): boolean {
  const id = '"task_id":{"value":"';
  const hashes = [sha256(line), sha256(line.replace(`${id}${replica}`, `${id}${name}-1`))];
  const known = hashes.flatMap((hash) => runs.get(hash) ?? []);
  const generationOf = (run: TaskJson): string => run.id.slice(-14);
  const last = known.map(generationOf).sort().pop();
  const hasUser = (run: TaskJson): boolean => labelIn(run.labels, "user") !== undefined;
  return last !== undefined && !known.some((run) => generationOf(run) === last && hasUser(run));
}

/**
 * A leader forgets what ended before its election, also if it replaces the only master. So a master that has no definition of the
 * service waits until the agents have registered, and asks those that had registered before.
 */
export async function askForRuns(host: Host, { name, installed }: Service): Promise<Runs> {
  const isNew = installed.length === 0;
  const state = await (isNew ? stateWithAgents(host) : host.mesos.state());
  const agents = isNew && state !== undefined ? await olderAgents(host, state) : [];
  const ofMaster = [...(state?.frameworks ?? []), ...(state?.completed_frameworks ?? [])];
  const ofAgents = agents
    .flatMap((agent) => [...(agent?.frameworks ?? []), ...(agent?.completed_frameworks ?? [])])
    .flatMap((framework) => [...(framework.executors ?? []), ...(framework.completed_executors ?? [])]);
  const runs = [...ofMaster, ...ofAgents].flatMap(tasksOf).filter(({ id }) => id.startsWith(`${name}-`));
  return groupBy(runs, ({ labels }) => labelIn(labels, "definition") ?? "-");
}

function tasksOf(owner: Pick<FrameworkJson, "tasks" | "unreachable_tasks" | "completed_tasks">): TaskJson[] {
  return [...(owner.tasks ?? []), ...(owner.unreachable_tasks ?? []), ...(owner.completed_tasks ?? [])];
}

async function stateWithAgents({ mesos, clock, periods }: Host): Promise<MasterState | undefined> {
  const deadline = clock.elapsed() + periods.ANSWER_SEC;
  for (;;) {
    const state = await mesos.state();
    const hasAgents = (state?.slaves ?? []).length > 0 && (state?.recovered_slaves ?? []).length === 0;
    if (hasAgents || clock.elapsed() >= deadline) return state;
    await clock.sleep(1);
  }
}

/** The id of an agent begins with that of the leader with which it first registered. */
function olderAgents({ mesos }: Host, { id, slaves = [] }: MasterState): Promise<(AgentState | undefined)[]> {
  const older = slaves.filter(
    (agent) => agent.reregistered_time !== undefined && !agent.id.startsWith(`${id}-S`),
  );
  return Promise.all(older.map(({ pid }) => mesos.agentState(endpointOf(pid))));
}
