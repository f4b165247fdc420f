/** Changes which tasks of a service should run, on this host. The caller holds the service's lock. */
import type { TaskInfo } from "../../../../lib/contracts/definition-format";
import { labelOf } from "../../../runtime/model/definition";
import { isSettled, type Task, type View } from "../../../runtime/model/view";
import { leftDownFile } from "../../hand-over/files";
import { readCompletion, revokeCompletion } from "../../model/completion";
import {
  type Installed,
  retainsSurplus,
  leads,
  readDefinition,
  readService,
  type Service,
} from "../../model/declared";
import { offerRoutes } from "../../routes/versions";
import { pruneArchives } from "../../model/task-files";
import { retainedDefinitions } from "../../updates/records";
import type { Context } from "../command";
import { readPrevious } from "./previous";
import { definitionFile, stoppedFile, unstartedFile, wantedFile, wantedReplicas } from "./service-files";
import { stopTasks } from "./stop-task";

/** The task that is to run a replica. */
export interface DesiredTask {
  readonly replica: string;
  readonly task: string;
  readonly hash: string;
  /** The definition as JSON, unless this host has it already. */
  readonly definition?: string;
}

/** Returns a function that gives a replica its task. The newest one that this host has with the same hash stays. */
export function taskChooser({ installed }: Service, generation: number) {
  const tasks = new Map(installed.map(({ replica, hash, id }) => [`${replica} ${hash}`, id]));
  return (replica: string, definition: TaskInfo): DesiredTask => {
    const hash = labelOf(definition, "definition") ?? "-";
    const found = tasks.get(`${replica} ${hash}`);
    if (found !== undefined) return { replica, task: found, hash };
    const task = `${replica}-${generation}`;
    return { replica, task, hash, definition: JSON.stringify({ ...definition, task_id: { value: task } }) };
  };
}

/** Whether a deploy with a later generation has changed the service, or it was removed. */
export function isChangedAfter({ wanted, hasPrevious }: Service, generation: number): boolean {
  // A launcher also drops its wanted tasks when other masters run something newer.
  return wanted.length === 0 ? !hasPrevious : wanted.some(({ declaredAt }) => declaredAt > generation);
}

/**
 * Whether another deploy's version must stay. The later generation wins, and among equal ones the greater hashes. So all masters end up
 * with the same version, in whichever order two deploys reach them.
 */
export function isOutranked(
  { wanted, installed }: Service,
  desiredTasks: readonly DesiredTask[],
  generation: number,
): boolean {
  const keyOf = (all: readonly { hash: string }[]): string => all.map(({ hash }) => hash).join();
  // All launchers take the newest task of a replica for the wanted one.
  const later = new Set(installed.filter((one) => one.generation > generation).map(({ replica }) => replica));
  if (desiredTasks.some(({ replica, definition }) => definition !== undefined && later.has(replica)))
    return true;
  if (wanted.some(({ declaredAt }) => declaredAt > generation)) return keyOf(wanted) !== keyOf(desiredTasks);
  return keyOf(wanted.filter(({ declaredAt }) => declaredAt === generation)) > keyOf(desiredTasks);
}

/**
 * Installs the wanted tasks, and stops those that are no longer needed. The caller then makes the launcher reload the service.
 *
 * @returns the tasks that it has stopped
 */
export async function installWanted(
  context: Context,
  before: Service,
  desiredTasks: readonly DesiredTask[],
  generation: number,
): Promise<string[]> {
  const { files } = context;
  const wanted = new Map(desiredTasks.map(({ replica, task }) => [replica, task]));
  // The launcher ignores a new definition until it is wanted, so this may be interrupted anywhere.
  for (const { task, definition } of desiredTasks)
    if (definition !== undefined) files.write(definitionFile(context, task), `${definition}\n`);
  for (const { replica, task, hash } of desiredTasks)
    files.write(wantedFile(context, replica), `${task} ${hash} ${generation}\n`);
  for (const replica of wantedReplicas(context, before.name))
    if (!wanted.has(replica)) files.remove(wantedFile(context, replica));
  if (before.installed.length === 0) return [];

  const others = before.installed.filter(({ id, replica }) => wanted.get(replica) !== id);
  const view = await context.launcher.view(others.length > 0 ? 0 : context.periods.VIEW_SEC, before.name);
  const stays = retainedForNow(context, before, view);
  const isBroken = ({ id }: Installed): boolean => before.damaged.includes(definitionFile(context, id));
  const stopped = others
    .filter((one) => !wanted.has(one.replica) || isBroken(one) || !stays(one))
    .map(({ id }) => id);
  // Its definition was damaged, and has a new id now.
  const isWished = (task: Task): boolean =>
    desiredTasks.some(({ replica, hash }) => replica === task.replica && hash === task.hash);
  // Also without a definition: a command may have been killed before it ended the task, or the leader changed during a deploy.
  const isSurplus = (task: Task): boolean => !wanted.has(task.replica) && task.generation <= generation;
  const mayServe = servingIn(view);
  // A task that has become healthy since that view stays until the update comes to it.
  const ends = (task: Task, isRun: boolean): boolean =>
    isSurplus(task) ||
    (isRun && !isWished(task) && (before.isStopped || !mayServe(task) || !wanted.has(task.replica)));
  if (stopped.length > 0 || view.tasks.some(isSurplus)) {
    const service = readService(context, before.name);
    // The launcher ends these once the update has succeeded.
    const lingers = (task: Task): boolean => isSurplus(task) && task.isHealthy && retainsSurplus(service);
    await stopTasks(context, service, stopped, (task, isRun) => !lingers(task) && ends(task, isRun));
  }
  pruneArchives(context, before.name, () => [
    ...readService(context, before.name).installed.map(({ id }) => readDefinition(context, id)),
    ...readPrevious(context, before.name),
    ...retainedDefinitions(context, before.name),
  ]);
  return stopped;
}

/** An earlier task stays until the update reaches its replica, if it serves or if this host may have to restart it meanwhile. */
function retainedForNow(context: Context, service: Service, view: View): (task: Installed) => boolean {
  if (service.isStopped) return () => false;
  if (!isSettled(view, context.clock.now(), context.periods)) return () => true;
  const healthy = view.tasks.filter(servingIn(view));
  const serving = new Set(healthy.map(({ replica, hash }) => `${replica} ${hash}`));
  const previous = leads(context, view) ? [] : readPrevious(context, service.name);
  const spare = new Set(previous.map(({ task_id }) => task_id?.value));
  return ({ id, replica, hash }) => serving.has(`${replica} ${hash}`) || spare.has(id);
}

/**
 * Whether a task may serve. That includes those of an agent that does not answer, for example while its process restarts. A canary
 * must go with its update, or it would get all requests.
 */
function servingIn({ agents, tasks }: View): (task: Task) => boolean {
  const silent = new Set(agents.filter(({ isReachable }) => !isReachable).map(({ id }) => id));
  const hasProven = tasks.some(({ isHealthy, canary }) => isHealthy && !canary);
  return ({ isHealthy, agent, isFill, canary }) =>
    (isHealthy || silent.has(agent)) && !isFill && !(canary && hasProven);
}

/**
 * Makes the launcher start these tasks, even if the service was stopped by hand. Their last failures do not delay them.
 *
 * @param retries whether that includes those that have failed for good
 */
export async function startTasks(
  context: Context,
  name: string,
  tasks: readonly string[],
  retries = true,
): Promise<void> {
  await offerDeferredRoutes(context, name);
  for (const task of tasks)
    if (retries && readCompletion(context, task)?.failure) revokeCompletion(context, task);
  for (const fileOf of [stoppedFile, leftDownFile]) context.files.remove(fileOf(context, name));
  await context.launcher.reload(name, tasks);
}

/** Gives a service that was only created its routes, because it is about to start. */
export async function offerDeferredRoutes(context: Context, name: string): Promise<void> {
  const routes = context.files.read(unstartedFile(context, name));
  if (routes === undefined) return;
  await offerRoutes(context, name, routes || undefined);
  context.files.remove(unstartedFile(context, name));
}
