/** The parts of a master's `/state` that drills use. */
export interface MesosState {
  readonly slaves: readonly { readonly id: string; readonly hostname: string; readonly active: boolean }[];
  readonly frameworks: readonly {
    readonly id: string;
    readonly connected: boolean;
    readonly tasks: readonly MesosTaskState[];
  }[];
}

/** A task as a master lists it. */
export interface MesosTaskState {
  readonly id: string;
  readonly name: string;
  readonly slave_id: string;
  readonly state: string;
  readonly resources?: { readonly mem: number; readonly cpus?: number };
  readonly limits?: { readonly mem?: number };
  readonly container?: {
    readonly mesos?: { readonly image?: { readonly docker: { readonly name: string } } };
  };
  readonly statuses: readonly {
    readonly state: string;
    readonly healthy?: boolean;
    readonly container_status?: {
      readonly network_infos?: readonly {
        readonly name?: string;
        readonly ip_addresses?: readonly { readonly ip_address: string }[];
      }[];
    };
  }[];
  readonly health_check?: {
    readonly http?: { readonly port: number; readonly path?: string };
    readonly tcp?: { readonly port: number };
  };
}

/** Whether a task is on the overlay, and not on its agent's network. */
export function isOnOverlay({ statuses }: MesosTaskState): boolean {
  return statuses.at(-1)?.container_status?.network_infos?.[0]?.name !== undefined;
}

/** Number of serving tasks, by service. */
export type Served = Readonly<Record<string, number>>;

/** Counts the serving tasks of each service: running, and healthy if they have a health check. */
export function served(state: MesosState): Served {
  const counts: Record<string, number> = {};
  for (const framework of state.frameworks)
    for (const task of framework.tasks)
      if (serves(framework, task)) counts[task.name] = (counts[task.name] ?? 0) + 1;
  return counts;
}

/** Differences between the tasks that serve now and those that served before; empty if there are none. */
export function differences(state: MesosState, before: Served): string[] {
  const now = served(state);
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])].sort();
  const counts = names
    .filter((name) => before[name] !== now[name])
    .map((name) => `${name}: ${now[name] ?? 0} of ${before[name] ?? 0} serve`);
  return [...counts, ...others(state)];
}

/** Whether a task runs, and is healthy if it has a health check. */
export function isServing({ state, statuses, health_check }: MesosTaskState): boolean {
  return state === "TASK_RUNNING" && (health_check === undefined || statuses.at(-1)?.healthy === true);
}

/** While nobody is connected for a task, the leader learns late or never how its health checks end. */
function serves({ connected }: MesosState["frameworks"][number], task: MesosTaskState): boolean {
  return connected ? isServing(task) : task.state === "TASK_RUNNING";
}

/** Tasks that use an agent's resources without serving. */
function others({ frameworks }: MesosState): string[] {
  return frameworks.flatMap((framework) =>
    framework.tasks.filter((task) => !serves(framework, task)).map((task) => `${task.id} is ${task.state}`),
  );
}
