import { LAUNCHER_DIRECTORY, launcherScript } from "./launcher-directory";
import { COMMAND } from "../terminal/command-name";
import { shellWord } from "../terminal/shell-word";
import { onMaster } from "./ssh/run";
import type { DeployedCluster } from "./deployed-cluster";

/** Status of one copy of a service, as a master reports it. */
export interface CopyStatus {
  /** Id of its task. */
  readonly task: string;
  readonly service: string;
  /** Image it should run; null if its task has none. */
  readonly image: string | null;
  /** `inactive` if it was stopped, `failed` if Mesos refuses it. In earlier releases, the state of its systemd unit. */
  readonly unit: string;
  readonly restarts: number;
  /** Last state of the task that the launcher saw; empty before the first. */
  readonly state: string;
  /** Only present if the launcher does not run on the master that reports. */
  readonly launcher_down?: boolean;
  /** How its task ended last, if it runs nowhere and has run before. Absent if an older release set up the master, like `why`. */
  readonly last_state?: string | null;
  /** Why it runs nowhere, if the master knows. */
  readonly why?: string;
  /** Its volumes, with their paths in the container. Absent if it has none. */
  readonly volumes?: readonly { readonly name: string; readonly path: string }[];
  /** Whether it has routes. Absent if it has none. */
  readonly routed?: boolean;
  /** Its tasks in Mesos: exactly one when all is in order. */
  readonly mesos: readonly {
    readonly framework: string;
    readonly state: string;
    /** False if it runs another definition than that of the last deploy. */
    readonly declared?: boolean;
    /** The image that it runs, if it is not as declared. Absent if an older release set up the master. */
    readonly image?: string;
    /** Absent if it has no health check. */
    readonly healthy?: boolean | null;
    readonly agent: string;
    /** False if the agent does not answer Mesos. Absent if an older release set up the master. */
    readonly reachable?: boolean;
    /** Whether it runs as declared, is healthy if it has a health check, and its agent answers. Absent likewise. */
    readonly well?: boolean;
    readonly address?: string | null;
  }[];
}

/** Status of a task in Mesos. */
export type TaskStatus = CopyStatus["mesos"][number];

/** Whether a copy runs as declared: by exactly one task, which is well. */
export function isWell({ mesos }: CopyStatus): boolean {
  return mesos.length === 1 && mesos.every(isTaskWell);
}

/** Whether a copy was stopped on purpose. */
export function isStopped({ unit }: CopyStatus): boolean {
  return unit === "inactive";
}

/** An older release leaves it to us, and does not tell whether a task has a health check. */
function isTaskWell({ well, state, healthy, declared, reachable }: TaskStatus): boolean {
  return well ?? (state === "TASK_RUNNING" && ![healthy, declared, reachable].includes(false));
}

/** Name of a copy: its task's id without the timestamp of the definition. */
export function copyName({ task }: CopyStatus): string {
  return task.replace(/-\d{14}$/, "");
}

/**
 * Status of all copies, as a master reports it.
 *
 * @throws Error if no master can be queried, or Mesos does not answer
 */
export function askCopies(cluster: DeployedCluster): CopyStatus[] {
  return copiesBy(cluster, launcherScript("status", "--must-answer"));
}

/**
 * Status of all copies, as far as a master knows it without Mesos.
 *
 * @throws Error if no master can be queried
 */
export function declaredCopies(cluster: DeployedCluster): CopyStatus[] {
  return copiesBy(cluster, launcherScript("status"));
}

function copiesBy(cluster: DeployedCluster, command: string): CopyStatus[] {
  return JSON.parse(onMaster(cluster, command).stdout) as CopyStatus[];
}

/**
 * Status of all copies of a service, as a master reports it.
 *
 * @throws Error that lists the deployed services, when this is none of them
 */
export function copiesOf(cluster: DeployedCluster, service: string): CopyStatus[] {
  return copiesAmong(declaredCopies(cluster), service);
}

/**
 * The same for copies that are known already.
 *
 * @throws Error that lists their services, when this is none of them
 */
export function copiesAmong(all: readonly CopyStatus[], service: string): CopyStatus[] {
  const copies = all.filter((copy) => copy.service === service);
  if (copies.length > 0) return copies;
  throw new UnknownService(service, [...new Set(all.map((copy) => copy.service))].sort());
}

/** A command has got a name that no deployed service has. */
export class UnknownService extends Error {
  constructor(
    public readonly service: string,
    known: readonly string[],
  ) {
    super(
      `SERVICE must be a deployed service, got ${JSON.stringify(service)}; deployed: ${known.join(", ") || "none"}`,
    );
  }
}

/**
 * The first of some copies that runs, with its task. Healthy ones come first.
 *
 * @param name by which the user has asked for them
 * @throws Error if none runs
 */
export function runningCopy(
  copies: readonly CopyStatus[],
  name: string,
): { copy: CopyStatus; task: TaskStatus } {
  const running = copies
    .flatMap((copy) => copy.mesos.map((task) => ({ copy, task })))
    .filter(({ task }) => task.state === "TASK_RUNNING" && task.reachable !== false);
  const found = running.find(({ task }) => isTaskWell(task)) ?? running[0];
  if (found === undefined) throw new Error(`${name} does not run; to see why, run: npx ${COMMAND} status`);
  return found;
}

/** A part of a copy's definition, which a filter of jq selects. The definition has secrets, so the whole must stay on the master. */
export function declaredOf(cluster: DeployedCluster, { task }: CopyStatus, filter: string): unknown {
  const file = `${LAUNCHER_DIRECTORY}/tasks/${shellWord(task)}.json`;
  return JSON.parse(onMaster(cluster, `sudo jq --compact-output ${shellWord(filter)} ${file}`).stdout);
}
