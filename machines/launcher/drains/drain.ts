/** Drains an agent: Mesos ends its tasks and forgets it. */
import { type AgentState, isLive, type MasterState } from "../../runtime/model/mesos-json";
import { viewOf } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { Failure } from "../commands/command";
import { knownAgents } from "./agents";

const PAUSE_SEC = 0.5;

/** Repeats a call until it has a result, for at most ANSWER_SEC: a busy master may answer too late, and a new one leads after seconds. */
export async function insist<T>({ clock, periods }: Host, call: () => Promise<T>): Promise<T> {
  const deadline = clock.elapsed() + periods.ANSWER_SEC;
  for (;;) {
    const result = await call();
    if (result || clock.elapsed() >= deadline) return result;
    await clock.sleep(PAUSE_SEC);
  }
}

export async function removeAgent(host: Host, address: string, agent: string): Promise<void> {
  // An earlier call may have succeeded though its answer was late.
  const succeeds = (call: () => Promise<boolean>): Promise<boolean> =>
    insist(host, async () => (await call()) || isGone(await host.mesos.state(), agent));
  if (!(await succeeds(() => requestDrain(host, agent))))
    host.log(`the leading master does not drain ${address}`);
  else if (await awaitDrained(host, agent)) return;
  else host.log(`${address} is not empty after ${host.periods.DRAIN_SEC}s`);
  // An agent that does not answer never gets empty.
  host.log(`giving up ${address} with what is left on it`);
  if (!(await succeeds(() => host.mesos.changeAgent("MARK_AGENT_GONE", agent))))
    throw new Failure(`the leading master does not give up ${address}`);
}

/** @param isForGood whether Mesos forgets the agent once it is empty */
export function requestDrain({ mesos, periods }: Host, agent: string, isForGood = true): Promise<boolean> {
  const fields = { max_grace_period: { seconds: periods.GRACE_SEC }, mark_gone: isForGood };
  return mesos.changeAgent("DRAIN_AGENT", agent, fields);
}

function isGone(state: MasterState | undefined, agent: string): boolean {
  return state !== undefined && !knownAgents(state).some(({ id }) => id === agent);
}

/**
 * Mesos forgets a draining agent when the end of its last task is acknowledged. If that task's framework is torn down instead, or its
 * `mesos-execute` exits first, the agent would drain forever. A second request makes Mesos notice that it is empty.
 */
async function awaitDrained(host: Host, agent: string): Promise<boolean> {
  const { clock, periods, mesos } = host;
  const begin = clock.elapsed();
  for (let state = await mesos.state(); !isGone(state, agent); state = await mesos.state()) {
    const seconds = clock.elapsed() - begin;
    if (seconds >= periods.DRAIN_SEC) return false;
    const isUsed = state?.frameworks?.some(({ tasks = [] }) => tasks.some((task) => task.slave_id === agent));
    if (state !== undefined && !isUsed) await requestDrain(host, agent);
    // Until then, a launcher may take the frameworks over, and learn how their tasks have ended.
    else if (seconds >= periods.ORPHAN_SEC) await endAbandoned(host, state, agent);
    await clock.sleep(PAUSE_SEC);
  }
  return true;
}

/** Mesos counts a task until its last update is acknowledged, which never happens for a framework that no launcher has taken over. */
async function endAbandoned(host: Host, state: MasterState | undefined, agent: string): Promise<void> {
  const { leader, agents, frameworks, tasks } = viewOf(state, host.clock.now());
  const unheld = new Set(frameworks.filter(({ isConnected }) => !isConnected).map(({ id }) => id));
  const abandoned = tasks.filter((task) => task.agent === agent && unheld.has(task.framework));
  const endpoint = agents.find(({ id }) => id === agent)?.endpoint;
  if (leader === undefined || endpoint === undefined || abandoned.length === 0) return;
  // The leader may not have heard of the end, as updates wait for the acknowledgement of earlier ones.
  const ended = endedFrameworks(await host.mesos.agentState(endpoint));
  for (const { id, framework } of abandoned.filter((task) => !task.isLive || ended.has(task.framework))) {
    host.log(`ending framework ${framework} of ${id}`);
    if (!(await host.mesos.tearDown(leader.endpoint, framework)))
      host.log(`could not end framework ${framework}`);
  }
}

/** The frameworks whose task has ended, according to its agent. */
function endedFrameworks(state: AgentState | undefined): Set<string> {
  const all = [...(state?.frameworks ?? []), ...(state?.completed_frameworks ?? [])];
  const ended = all.filter(({ executors = [], completed_executors = [] }) =>
    [...executors, ...completed_executors]
      .flatMap(({ tasks = [], completed_tasks = [] }) => [...tasks, ...completed_tasks])
      .some((task) => !isLive(task.state)),
  );
  return new Set(ended.map(({ id }) => id));
}
