import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateKnown } from "../../private/value-checks";
import { refuseUnknown, validateKind } from "../../private/property-kinds";
import { validatePort } from "./number-checks";
import { PortProtocol } from "./published-port";
import { validateTaskName } from "./text-checks";

/** A link from a task to a port of another task that it connects to. `MesosTask.link` returns one. */
export interface TaskLink {
  /** Name of the other task, which must be on the same cluster: the `taskName` of its `MesosTask`. */
  readonly taskName: string;
  /** Port of the other task: one of its `ports` or `hostPorts`, or a `taskPort` that it publishes. */
  readonly port: number;
  /**
   * Protocol of the port. One of UDP need not be among the task's ports.
   *
   * @default PortProtocol.TCP
   */
  readonly protocol?: PortProtocol;
  /**
   * Whether another stack declares the other task. Synth then cannot check the link, and this task cannot wait for the other one.
   *
   * @default false
   */
  readonly inOtherStack?: boolean;
  /**
   * Whether the other task must be running before this one is started.
   *
   * @default false
   */
  readonly startAfter?: boolean;
  /**
   * Whether this task restarts each time the other one has started again. It needs this if it prepares the other one's
   * data only at its own start, for example creates an index in a database. Includes `startAfter`.
   *
   * @default false
   */
  readonly restartAfter?: boolean;
}

/** Options for `MesosTask.link`. */
export interface TaskLinkOptions {
  /**
   * Port to link to: one of the task's `ports` or `hostPorts`, that of a route, or a `taskPort` that it publishes.
   *
   * @default - the task's only port
   */
  readonly port?: number;
  /**
   * Protocol of the port. One of UDP need not be among the task's ports.
   *
   * @default PortProtocol.TCP
   */
  readonly protocol?: PortProtocol;
  /**
   * Whether the task must be running before those with this link are started.
   *
   * @default false
   */
  readonly startAfter?: boolean;
  /**
   * Whether tasks with this link restart each time the task has started again. Includes `startAfter`.
   *
   * @default false
   */
  readonly restartAfter?: boolean;
}

/**
 * A link to a task.
 *
 * @throws ValidationError if the task does not have the given port, or none is given and it does not have exactly one
 */
export function linkTo(
  scope: Construct,
  { taskName, listens }: Pick<LinkedTask, "taskName" | "listens">,
  options: TaskLinkOptions,
): TaskLink {
  validateKind(scope, "options", options, { kind: "object" });
  refuseUnknown(scope, "options", options, ["port", "protocol", "startAfter", "restartAfter"]);
  validateKind(scope, "port", options.port, { kind: "number" });
  const port = options.port ?? (listens.length === 1 ? listens[0] : undefined);
  if (port !== undefined && (listens.includes(port) || options.protocol === PortProtocol.UDP))
    return { ...options, taskName, port };
  const fix = listens.length === 0 ? "give the task 'ports'" : `choose one of ${listens.join(", ")}`;
  throw new ValidationError(
    scope,
    `'port' of a link must be a port of this task, got ${port ?? "none"}; ${fix}`,
  );
}

/** Whether the task of a link is started only once the other one runs. */
export function startsAfter({ startAfter, restartAfter }: TaskLink): boolean {
  return startAfter === true || restartAfter === true;
}

/** Names of the tasks and jobs that a deploy must have started or run before this task. */
export function awaitedBy({
  links,
  startAfterJobs = [],
  startAfterTasks = [],
}: Pick<LinkedTask, "links" | "startAfterJobs" | "startAfterTasks">): string[] {
  return [
    ...links.filter(startsAfter).map(({ taskName }) => taskName),
    ...startAfterJobs,
    ...startAfterTasks,
  ];
}

/** @throws ValidationError if a link has no port or no protocol, or one to another stack has no name or waits */
export function validateLinkedPorts(scope: Construct, property: string, links: readonly TaskLink[]): void {
  for (const link of links) {
    const { taskName, port, protocol = PortProtocol.TCP, inOtherStack } = link;
    validateKnown(scope, `${property}.taskName`, taskName);
    validatePort(scope, `${property}.port`, port);
    if (![PortProtocol.TCP, PortProtocol.UDP].includes(protocol)) {
      const got = JSON.stringify(protocol);
      throw new ValidationError(scope, `'${property}.protocol' must be PortProtocol.TCP or .UDP, got ${got}`);
    }
    if (inOtherStack !== true) continue;
    validateKind(scope, `${property}.taskName`, taskName, { kind: "text", isRequired: true });
    validateTaskName(scope, taskName, `${property}.taskName`);
    if (!startsAfter(link)) continue;
    throw new ValidationError(
      scope,
      `'${property}' must not wait for a task of another stack, got 'startAfter' or 'restartAfter' for "${taskName}"; deploy that stack first`,
    );
  }
}

/** A task with the properties that the check of links needs. */
export interface LinkedTask {
  /** Path of its construct. */
  readonly path: string;
  readonly taskName: string;
  /** Every port it listens on. */
  readonly listens: readonly number[];
  readonly links: readonly TaskLink[];
  readonly startAfterJobs?: readonly string[];
  readonly startAfterTasks?: readonly string[];
  /** Whether it is a job that runs in a deploy. */
  readonly runsOnDeploy?: boolean;
}

/** Error messages for links to a task, port or job that does not exist, and for tasks that wait for each other. */
export function linkProblems(tasks: readonly LinkedTask[]): string[] {
  const byName = new Map(tasks.map((task) => [task.taskName, task]));
  const dead = tasks.flatMap((task) =>
    task.links.flatMap((link) => deadLink(task, link, byName.get(link.taskName)) ?? []),
  );
  const noJobs = tasks.flatMap(({ path, startAfterJobs = [] }) =>
    startAfterJobs
      .filter((name) => byName.get(name)?.runsOnDeploy !== true)
      .map(
        (name) =>
          `${path}: 'startAfterJobs' must name jobs of the same cluster that run in a deploy, got ${JSON.stringify(name)}; ` +
          "declare that job, with 'runOnDeploy' if it has a schedule",
      ),
  );
  const isTask = (name: string) => byName.has(name) && byName.get(name)?.runsOnDeploy === undefined;
  const noTasks = tasks.flatMap(({ path, startAfterTasks = [] }) =>
    startAfterTasks
      .filter((name) => !isTask(name))
      .map(
        (name) =>
          `${path}: 'startAfterTasks' must name tasks of the same cluster, got ${JSON.stringify(name)}; ` +
          "declare that task, or name a job in 'startAfterJobs'",
      ),
  );
  return [...dead, ...noJobs, ...noTasks, ...startCycles(tasks).map((cycle) => cycleMessage(cycle))];
}

function deadLink(task: LinkedTask, link: TaskLink, target: LinkedTask | undefined): string | undefined {
  if (link.inOtherStack === true) return undefined;
  if (target === undefined) {
    return (
      `${task.path}: 'links' must name tasks of the same cluster, got ${JSON.stringify(link.taskName)}; ` +
      "declare that task, or remove the link; if another stack declares it, give the link 'inOtherStack'"
    );
  }
  if (link.protocol === PortProtocol.UDP || target.listens.includes(link.port)) return undefined;
  const has = target.listens.length === 0 ? "no ports" : target.listens.join(", ");
  return (
    `${task.path}: 'links' must name a port of the other task, got ${link.port} of ` +
    `${JSON.stringify(link.taskName)}, which has ${has}; correct the link or that task's 'ports' ('expose' in a Compose file)`
  );
}

function cycleMessage(cycle: readonly LinkedTask[]): string {
  const [first] = cycle as [LinkedTask];
  const names = [...cycle, first].map(({ taskName }) => taskName).join(" → ");
  const orJobs = cycle.some(({ runsOnDeploy }) => runsOnDeploy) ? ", or a name from 'startAfterJobs'" : "";
  const orTasks = cycle.some(({ startAfterTasks }) => startAfterTasks?.length)
    ? ", or one from 'startAfterTasks'"
    : "";
  return (
    `${first.path}: 'links' must not make tasks wait for each other, got ${names}; ` +
    `remove 'startAfter' or 'restartAfter' from one of them${orJobs}${orTasks}`
  );
}

/** Cycles in the start order, found by a depth-first search that visits each task once. */
function startCycles(tasks: readonly LinkedTask[]): LinkedTask[][] {
  const byName = new Map(tasks.map((task) => [task.taskName, task]));
  const done = new Set<LinkedTask>();
  const cycles: LinkedTask[][] = [];
  const visit = (task: LinkedTask, path: readonly LinkedTask[]): void => {
    if (path.includes(task)) cycles.push(path.slice(path.indexOf(task)));
    if (path.includes(task) || done.has(task)) return;
    for (const target of awaitedBy(task).flatMap((name) => byName.get(name) ?? []))
      visit(target, [...path, task]);
    done.add(task);
  };
  tasks.forEach((task) => visit(task, []));
  return cycles;
}
