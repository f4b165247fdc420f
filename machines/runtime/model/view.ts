import { VISITS_LABEL } from "../../../lib/contracts/policy-format";
import { labelIn, LISTENS_LABEL, RESTART_LABEL, valueIn } from "./definition";
import { FAILOVER_SEC, MOVING_LABEL } from "./framework-info";
import { parseTaskId, type TaskId } from "./ids";
import {
  type Amounts,
  endpointOf,
  type FrameworkJson,
  hostOf,
  isLive,
  type MasterState,
  type StatusJson,
  type TaskJson,
} from "./mesos-json";
import { parseOneOffId } from "./one-off";
import type { Periods } from "./periods";

/** The part of the leading master's state that the launcher needs. It is plain data, so that commands can get it from the launcher. */
export interface View {
  /** When the leader was queried, in seconds since 1970. */
  readonly askedAt: number;
  /** Undefined if no leading master answered. The lists are then empty, although tasks may run. */
  readonly leader?: Leader;
  /** The registered agents. */
  readonly agents: readonly Agent[];
  /** The agents that have not registered with this leader yet. */
  readonly awaited: readonly Pick<Agent, "id" | "hostname">[];
  readonly frameworks: readonly Framework[];
  /** The tasks with our kind of id that run or may run, and those whose last update is not acknowledged yet. */
  readonly tasks: readonly Task[];
  /** The tasks with other ids that run, such as those of `cdktf-mesos run`, if there are any. */
  readonly visitors?: readonly Visitor[];
  /** The tasks that the leader has forgotten, and that are still shutting down: those with `isLikeDocker`, and those of stopped services. */
  readonly stopping?: readonly Task[];
}

export interface Visitor extends Pick<Task, "agent" | "address" | "container" | "startedAt"> {
  /** The services that it may reach although they are protected, or `*`. */
  readonly visits?: readonly string[];
  /** Only present if it is a one-off task of this service. */
  readonly service?: string;
}

export interface Leader {
  /** The id of this process of the master. The ids of frameworks that first subscribe there begin with it. */
  readonly id: string;
  readonly address: string;
  readonly endpoint: string;
  readonly electedAt: number;
  /** Number of agents that have not registered with it since, or 1 if it knows none at all. */
  readonly lacking: number;
}

export interface Agent {
  readonly id: string;
  readonly hostname: string;
  readonly endpoint: string;
  /** Whether its resources are offered. */
  readonly isActive: boolean;
  /** Whether it answers the leader. One that is being drained does, and is not active. */
  readonly isReachable: boolean;
  readonly resources: Amounts;
  readonly used: Amounts;
}

export interface Framework {
  readonly id: string;
  readonly isConnected: boolean;
  /** Whether a launcher has taken it over. Until then, its task ends with its `mesos-execute`. */
  readonly isTakenOver: boolean;
  /** Only present if it has logged in with the launcher's password. */
  readonly hasOurLogin?: true;
  readonly isMoving: boolean;
  readonly hasLiveTask: boolean;
  /** The service or job of its task, even if that has ended. */
  readonly service?: string;
}

export interface Task extends TaskId {
  readonly framework: string;
  /** The id of its agent. */
  readonly agent: string;
  readonly state: string;
  readonly isLive: boolean;
  /** Whether it runs, has passed its last health check if it has one, and its agent answers. */
  readonly isHealthy: boolean;
  /** The result of its last health check. */
  readonly checkPassed?: boolean;
  /** Only present while it does not listen on this port, and has no check that the user wrote. */
  readonly closedPort?: string;
  /** Only present while it is the new version in an update, and has not passed the `HEALTHCHECK` of its image. It is not healthy then. */
  readonly imageCheck?: { readonly output: string; readonly mayHaveWritten: boolean };
  /** Only present while it is the new version in an update, and has not passed its canary: its share of the requests. */
  readonly canary?: { readonly percent: number };
  /** Whether it is to end once another task runs its replica. */
  readonly isMoving: boolean;
  /** Only present if it is the run of a job. */
  readonly isRun?: true;
  /** Only present if it is a service of a Compose file, with `V11` or later. */
  readonly isLikeDocker?: true;
  /** Only present if it has a memory limit above its reservation. */
  readonly mayGrow?: true;
  /** The hash of its definition, or `-`. */
  readonly hash: string;
  /** When it entered its state or its health changed, by the clock of its agent. */
  readonly since: number;
  /** The time of its first status, or 0. */
  readonly startedAt: number;
  readonly address?: string;
  /** The id of its container. */
  readonly container?: string;
  readonly hostPorts?: readonly number[];
  readonly route?: Route;
  /** Its application and then its aliases, if it has an application. */
  readonly names?: readonly string[];
  /** The resources of its volumes, if it has any. */
  readonly volumes?: readonly string[];
}

/** The state of a task with routes, as the routers need it. */
export interface Route {
  /** 2 if it is healthy, 1 if its last check has failed or its agent does not answer, 0 if it cannot serve. */
  readonly rank: 0 | 1 | 2;
  /** The seconds that its open requests get. */
  readonly drainSec: number;
  /** Its ports, with commas between. */
  readonly ports: string;
}

export function viewOf(state: MasterState | undefined, askedAt: number): View {
  if (state?.leader === undefined) return { askedAt, agents: [], awaited: [], frameworks: [], tasks: [] };
  const agents = (state.slaves ?? []).map((agent): Agent => ({
    id: agent.id,
    hostname: agent.hostname,
    endpoint: endpointOf(agent.pid),
    isActive: agent.active,
    isReachable: agent.active || agent.deactivated === true,
    resources: agent.resources ?? {},
    used: agent.used_resources ?? {},
  }));
  const awaited = (state.recovered_slaves ?? []).map(({ id, hostname }) => ({ id, hostname }));
  const endpoint = endpointOf(state.leader);
  const leader = {
    id: state.id,
    address: hostOf(endpoint),
    endpoint,
    electedAt: Math.floor(state.elected_time ?? 0),
    // A new leader knows no agent until it has read its registry, and no task either.
    lacking: agents.length + awaited.length === 0 ? 1 : awaited.length,
  };
  const silent = new Set(agents.filter((agent) => !agent.isReachable).map(({ id }) => id));
  const frameworks: Framework[] = [];
  const tasks: Task[] = [];
  const visitors: Visitor[] = [];
  for (const json of state.frameworks ?? []) {
    const listed = [...(json.tasks ?? []), ...(json.unreachable_tasks ?? [])];
    const framework = frameworkOf(json, listed);
    frameworks.push(framework);
    for (const task of listed) {
      const id = parseTaskId(task.id);
      if (id !== undefined) tasks.push(taskOf(id, task, framework, !silent.has(task.slave_id), askedAt));
      else if (isLive(task.state)) visitors.push(visitorOf(task));
    }
  }
  return { askedAt, leader, agents, awaited, frameworks, tasks, ...(visitors.length > 0 && { visitors }) };
}

function visitorOf({ id, slave_id: agent, statuses = [], labels }: TaskJson): Visitor {
  const visits = labels?.find(({ key }) => key === VISITS_LABEL)?.value?.split(" ");
  return {
    agent,
    ...taskLocation(statuses),
    startedAt: statuses[0]?.timestamp ?? 0,
    visits,
    service: parseOneOffId(id)?.service,
  };
}

function taskLocation(statuses: readonly StatusJson[]): Pick<Task, "address" | "container"> {
  const status = statuses.at(-1)?.container_status;
  return {
    address: status?.network_infos?.[0]?.ip_addresses?.[0]?.ip_address,
    container: status?.container_id?.value,
  };
}

/** The ports in ranges such as `[80-80, 31000-31001]`. */
function portsIn(ranges: number | string | undefined): number[] | undefined {
  if (typeof ranges !== "string") return undefined;
  return ranges.match(/\d+-\d+/g)?.flatMap((range) => {
    const [first = 0, last = 0] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}

function frameworkOf(json: FrameworkJson, listed: readonly TaskJson[]): Framework {
  const task = listed[0] ?? json.completed_tasks?.[0];
  const isOurs = task !== undefined && parseTaskId(task.id) !== undefined;
  return {
    id: json.id,
    isConnected: json.connected,
    isTakenOver: json.failover_timeout === FAILOVER_SEC,
    hasOurLogin: json.principal === "launcher" || undefined,
    isMoving: json.labels?.some(({ key }) => key === MOVING_LABEL) ?? false,
    hasLiveTask: listed.some(({ state }) => isLive(state)),
    service: isOurs ? parseTaskId(task.id)?.service : undefined,
  };
}

function taskOf(id: TaskId, json: TaskJson, owner: Framework, isReachable: boolean, now: number): Task {
  const { state, statuses = [] } = json;
  const last = statuses.at(-1);
  const isChecked = json.health_check !== undefined;
  const isHealthy = state === "TASK_RUNNING" && (!isChecked || last?.healthy === true) && isReachable;
  const { address, container } = taskLocation(statuses);
  const [drainSec, ports] = labelIn(json.labels, "routes")?.split(" ") ?? [];
  const canServe =
    state === "TASK_RUNNING" && address !== undefined && (!isChecked || last?.healthy !== undefined);
  const volumes = usedVolumes(json.resources);
  // The task that fills volumes has its service's labels, and its agent's address.
  const rank = !canServe || id.isFill ? 0 : isHealthy ? 2 : 1;
  return {
    id: id.id,
    service: id.service,
    replica: id.replica,
    number: id.number,
    generation: id.generation,
    isFill: id.isFill,
    framework: owner.id,
    agent: json.slave_id,
    state,
    isLive: isLive(state),
    isHealthy,
    checkPassed: last?.healthy,
    closedPort: last?.healthy ? undefined : valueIn(json.labels, LISTENS_LABEL),
    isMoving: owner.isMoving,
    isRun: labelIn(json.labels, "job") !== undefined || undefined,
    isLikeDocker: valueIn(json.labels, RESTART_LABEL) !== undefined || undefined,
    mayGrow: json.limits !== undefined || undefined,
    hash: labelIn(json.labels, "definition") ?? "-",
    since: last?.timestamp ?? now,
    startedAt: statuses[0]?.timestamp ?? 0,
    address,
    container,
    hostPorts: portsIn(json.resources?.ports),
    names: labelIn(json.labels, "names")?.split(" "),
    route: ports === undefined || !isLive(state) ? undefined : { rank, drainSec: Number(drainSec), ports },
    volumes: volumes.length > 0 ? volumes : undefined,
  };
}

/** Whether the leader knows all tasks that run, or has waited long enough for the agents that it lacks. */
export function isSettled({ leader }: View, now: number, periods: Periods): boolean {
  return leader !== undefined && (leader.lacking === 0 || now - leader.electedAt >= periods.SETTLE_SEC);
}

/** A quick test that only the time differs between two views. Another answer of Mesos brings another list of tasks. */
export function hasSameLists(one: View, other: View): boolean {
  return one.tasks === other.tasks && one.stopping === other.stopping;
}

/** Whether a task has been healthy for some seconds. One that has just come up may fail at once, and so may a canary. Its agent's clock may be ahead. */
export function isSteady({ isHealthy, canary, since }: Task, now: number, seconds: number): boolean {
  return isHealthy && !canary && (since > now + 1 || now - since >= seconds);
}

/** The view without the tasks and frameworks of other services, if one is named. */
export function onlyService(view: View, name: string | undefined): View {
  if (name === undefined) return view;
  const isOwn = ({ service }: Framework | Task): boolean => service === name;
  return {
    ...view,
    frameworks: view.frameworks.filter(isOwn),
    tasks: view.tasks.filter(isOwn),
    stopping: view.stopping?.filter(isOwn),
  };
}

export const NO_LEADER = "no leading Mesos master answers";

/** The volumes of which a task has all or a share, by their own resources. */
export function usedVolumes(amounts: Amounts = {}): string[] {
  return Object.keys(amounts).flatMap((name) => /^(?:shared-)?(volume-.*)/.exec(name)?.[1] ?? []);
}
