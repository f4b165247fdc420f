/** Finds the resources of services and jobs in a plan. */
import type { Amendment } from "../../../lib/contracts/amendment-format";
import type { InstalledTask } from "../../../lib/contracts/resource-metadata";
import type { ClusterSummary } from "../../stacks/cluster-summary";
import { type Change, inputOf, scriptCall, type Texts, triggersOf, uploadOf } from "./changes";
import { type Definition, readDefinition, replicasByHash } from "./definitions";
import type { Answers, Declarations } from "./declarations";
import { declaredElsewhere, formerResources, isDestroy, otherOwners } from "./moves";
import type { Pull } from "./summary";

/** A service or a job that the code declares. */
export interface Task {
  readonly name: string;
  readonly definition: Definition;
  readonly amendment: Amendment;
  /** The resource that installs it, from `lib/mesos/workloads/mesos-task.ts` or `lib/mesos/workloads/jobs/install-job.ts`. */
  readonly resource: Change;
  /** The resource in whose triggers the state has its last definition. That may have another construct id. */
  readonly old?: Change;
}

/** A job, with its other resources. */
export interface Job extends Task {
  readonly version?: Change;
  readonly run?: Change;
  /** The resource that finds out whether a scheduled backup can work. */
  readonly check?: Change;
}

/** A service or a job that leaves the stack. */
export interface Leaving {
  readonly name: string;
  readonly teardown: Change;
  readonly isJob: boolean;
  /** The stack that has it afterwards. */
  readonly nextStack?: string;
  /** Of one that moves: its resources that are no longer in the code. */
  readonly former?: readonly Change[];
}

/** The services and jobs of a plan. */
export interface Tasks {
  readonly services: readonly Task[];
  readonly jobs: readonly Job[];
  /** The resource that stops a service or job when it is destroyed, from `lib/mesos/workloads/deployment/teardown.ts`. */
  readonly teardownOf: (name: string, cluster: string | undefined) => Change | undefined;
  /** Services and jobs that go, by their names. */
  readonly leaving: readonly Leaving[];
  /** The services and jobs on the masters of a cluster; undefined if they are not known. */
  readonly declaredOn: (cluster: string | undefined) => Declarations | undefined;
  /** The sensitive values in definitions and routes, before and after the deploy. */
  readonly sensitive: readonly string[];
  readonly pulls?: readonly Pull[];
}

/** Finds the services and jobs of a plan. */
export function tasksOf(
  changes: readonly Change[],
  clusters: readonly ClusterSummary[],
  answers: Answers,
): Tasks {
  const { services, jobs } = declaredIn(changes);
  const teardowns = changes.flatMap((teardown) => {
    const name = stoppedBy(teardown);
    return name === undefined ? [] : [{ name, teardown }];
  });
  const byName = new Map(teardowns.map(({ name, teardown }) => [`${teardown.cluster}/${name}`, teardown]));
  const teardownOf: Tasks["teardownOf"] = (name, cluster) => byName.get(`${cluster}/${name}`);
  const declared = new Set([...services, ...clusters.flatMap(({ tasks }) => tasks)].map(({ name }) => name));
  // A name that the code no longer has does not show its kind. But it is no service if none is removed or renamed.
  const losesService =
    changes.some((one) => one.block === undefined && isService(one)) ||
    services.some((one) => isRenamed(one, { teardownOf }));
  const leaving = ({ name, teardown }: (typeof teardowns)[number]): Leaving => {
    const [known, elsewhere] = [answers.get(teardown.cluster)?.get(name), declaredElsewhere(name, teardown)];
    const seemsJob = jobs.some((job) => job.name === name) || (!declared.has(name) && !losesService);
    const isJob = known ? known.isJob === true : (elsewhere?.isJob ?? seemsJob);
    const owner = otherOwners(known, teardown).find(({ hasLeft }) => !hasLeft);
    const successor = elsewhere?.isJob === isJob && !isDestroy(changes) ? elsewhere : undefined;
    return { name, teardown, isJob, nextStack: (owner ?? successor)?.stack };
  };
  const withFormer = (one: Leaving, _: number, all: readonly Leaving[]): Leaving => {
    if (one.nextStack === undefined) return one;
    const isOnly = all.filter(({ isJob }) => isJob === one.isJob).length === 1;
    return { ...one, former: formerResources(changes, { ...one, isOnly }) };
  };
  return {
    services,
    jobs,
    teardownOf,
    leaving: teardowns
      .filter(({ teardown }) => teardown.action === "destroy")
      .map(leaving)
      .map(withFormer),
    declaredOn: (cluster) => answers.get(cluster),
    sensitive: changes.flatMap(sensitiveValues),
  };
}

function declaredIn(changes: readonly Change[]): Pick<Tasks, "services" | "jobs"> {
  const named = new Map(changes.map((one) => [one.name, one]));
  const going = changes.filter((one) => one.action !== undefined && isService(one));
  const read = (resource: Change, { name, amendment }: InstalledTask, values: Change = resource): Task => {
    const { environment = {} } = scriptCall(resource, "(?:start-service|deploy-job)") ?? {};
    const upload = environment.DEFINITIONS || uploadOf(resource, ".json");
    const [before, after] = triggersOf(values);
    const definition = readDefinition(upload ?? "", values.after === undefined ? before : after);
    return { name, definition, resource, amendment };
  };
  const services = changes.flatMap((resource) => {
    const { installs } = resource.metadata;
    if (installs === undefined || installs.isJob) return [];
    const service = read(resource, installs);
    return { ...service, old: oldResource(service, going) };
  });
  const jobs = changes.flatMap((resource) => {
    const { installs } = resource.metadata;
    if (!installs?.isJob) return [];
    const [version, run, check] = ["Version", "Run", "Check"].map((id) =>
      named.get(resource.name.replace(/Resource$/, id)),
    );
    return {
      ...read(resource, installs, version),
      version,
      run,
      check,
      old: version?.before && version,
    };
  });
  return { services, jobs };
}

/** The definition has the service's name, so its hash finds the resource that it had under another construct id. */
function oldResource({ resource, definition }: Task, going: readonly Change[]): Change | undefined {
  const own = resource.before && resource;
  const others = going.filter((one) => one !== resource);
  if (others.length === 0 || !changedTriggers(resource).includes("definition")) return own;
  const hashes = replicasByHash(definition.text);
  return others.find((one) => hashes.has(triggersOf(one)[0].definition)) ?? own;
}

/** Name of the service or job that a resource stops when it is destroyed. */
export function stoppedBy({ type, before, after }: Change): string | undefined {
  const { service: name, root } = inputOf(after ?? before);
  return type === "terraform_data" && name && root ? name : undefined;
}

function isService(change: Change): boolean {
  const [before] = triggersOf(change);
  return "definition" in before && "repair" in before;
}

function sensitiveValues(change: Change): string[] {
  const shown = [change.before, change.after].map((values) => (values?.triggers ?? {}) as Texts);
  return triggersOf(change).flatMap((triggers, side) =>
    Object.entries(triggers).flatMap(([name, value]) =>
      value && /value_\d+$/.test(name) && value !== shown[side]?.[name] ? value : [],
    ),
  );
}

/** Whether a deploy installs a service or a job. */
export function isInstalled({ resource: { action } }: Pick<Task, "resource">): boolean {
  return action === "create" || action === "replace";
}

/** Whether a construct stays, but its task gets a name that is new in the stack. */
export function isRenamed({ name, resource }: Task, { teardownOf }: Pick<Tasks, "teardownOf">): boolean {
  return resource.action === "replace" && teardownOf(name, resource.cluster)?.action === "create";
}

/** Names of the triggers that differ, or may differ, after the deploy. */
export function changedTriggers(before: Change, after: Change = before): string[] {
  const [[old], [, now]] = [triggersOf(before), triggersOf(after)];
  return Object.keys({ ...old, ...now }).filter((name) => name !== "generation" && old[name] !== now[name]);
}

/** Why something is installed again although its definition is the same. */
export function whyChecked(changed: readonly string[]): string {
  if (changed.includes("repair")) return "repair";
  return changed.some((name) => name.startsWith("master_")) ? "new master" : "installed again";
}

/** The addresses of those resources that change. */
export function addressesOf(...changes: (Change | undefined)[]): string[] {
  return changes.flatMap((one) => (one?.action === undefined ? [] : one.address));
}
