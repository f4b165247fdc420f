/** Finds the resources of services and jobs in a plan. */
import { provisionerInput } from "../../../client/stacks/template";
import type { Amendment } from "../../../lib/contracts/amendment-format";
import type { InstalledTask } from "../../../lib/contracts/resource-metadata";
import { PASSIVE_TRIGGERS, SPEC_TRIGGER, VALUE_PREFIX } from "../../../lib/contracts/spec-record";
import { type TaskSpec, type TaskVersion, versionOf } from "../../../lib/contracts/task-spec";
import { type Change, inputOf, recordedSpecs, specIn, type Texts, triggersOf } from "./changes";
import type { DeclarationsByCluster, Declarations } from "./declarations";
import { declaredElsewhere, formerResources, isDestroy, otherOwners } from "./moves";
import type { Pull } from "./summary";

/** A service or a job that the code declares. */
export interface Task {
  readonly name: string;
  /** Its Terraform values may be sensitive, or `UNKNOWN`. */
  readonly spec: TaskSpec;
  readonly amendment: Amendment;
  /** The resource that installs it, from `lib/workloads/mesos-task.ts` or `lib/workloads/jobs/install-job.ts`. */
  readonly resource: Change;
  /** The resource in whose triggers the state has its last spec. That may have another construct id. */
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
  /** Its last version, if the masters or the state have it. */
  readonly spec?: TaskVersion;
  /** The stack that has it afterwards. */
  readonly nextStack?: string;
  /** Of one that moves: its resources that are no longer in the code. */
  readonly former?: readonly Change[];
}

/** The services and jobs of a plan. */
export interface Tasks {
  readonly services: readonly Task[];
  readonly jobs: readonly Job[];
  /** The services, and then the jobs. */
  readonly all: readonly Job[];
  /** The resource that stops a service or job when it is destroyed, from `lib/deployment/teardown.ts`. */
  readonly teardownOf: (name: string, cluster: string | undefined) => Change | undefined;
  /** Services and jobs that go, by their names. */
  readonly leaving: readonly Leaving[];
  /** The services and jobs on the masters of a cluster; undefined if they are not known. */
  readonly declaredOn: (cluster: string | undefined) => Declarations | undefined;
  /** The sensitive values in specs, before and after the deploy. */
  readonly sensitive: readonly string[];
  readonly pulls?: readonly Pull[];
}

/** Finds the services and jobs of a plan. */
export function tasksOf(changes: readonly Change[], responses: DeclarationsByCluster = new Map()): Tasks {
  const { services, jobs } = declaredIn(changes);
  const teardowns = changes.flatMap((teardown) => {
    const name = stoppedBy(teardown);
    return name === undefined ? [] : [{ name, teardown }];
  });
  const byName = new Map(teardowns.map(({ name, teardown }) => [`${teardown.cluster}/${name}`, teardown]));
  const teardownOf: Tasks["teardownOf"] = (name, cluster) => byName.get(`${cluster}/${name}`);
  const recorded = new Map(
    changes.flatMap((resource) => {
      const [spec] = resource.action === undefined ? [] : recordedSpecs(resource);
      return spec === undefined ? [] : [[spec.name, { spec, resource }] as const];
    }),
  );
  const leaving = ({ name, teardown }: (typeof teardowns)[number]): Leaving => {
    const known = responses.get(teardown.cluster)?.get(name);
    const elsewhere = declaredElsewhere(name, teardown);
    const old = recorded.get(name);
    const wasJob = old ? old.spec.job !== undefined : jobs.some((job) => job.name === name);
    const isJob = known ? known.isJob === true : wasJob;
    const owner = otherOwners(known, teardown).find(({ hasLeft }) => !hasLeft);
    const successor = elsewhere?.isJob === isJob && !isDestroy(changes) ? elsewhere : undefined;
    const nextStack = (owner ?? successor)?.stack;
    const former = nextStack === undefined ? undefined : formerResources(changes, old?.resource);
    return { name, teardown, isJob, spec: known?.spec ?? old?.spec, nextStack, former };
  };
  return {
    services,
    jobs,
    all: [...services, ...jobs],
    teardownOf,
    leaving: teardowns.filter(({ teardown }) => teardown.action === "destroy").map(leaving),
    declaredOn: (cluster) => responses.get(cluster),
    sensitive: changes.flatMap(sensitiveValues),
  };
}

function declaredIn(changes: readonly Change[]): Pick<Tasks, "services" | "jobs"> {
  const named = new Map(changes.map((one) => [one.name, one]));
  const going = changes.filter((one) => one.action !== undefined && "repair" in triggersOf(one)[0]);
  const oldNames = new Map(going.map((one) => [one, recordedSpecs(one)[0]?.name]));
  const read = (resource: Change, { name, spec, amendment }: InstalledTask, values = resource): Task => {
    const [before, after] = triggersOf(values);
    return { name, resource, amendment, spec: specIn(spec, values.after ? after : before) as TaskSpec };
  };
  const services = changes.flatMap((resource) => {
    const { installs } = resource.metadata;
    if (installs === undefined || installs.isJob) return [];
    // It may have had another construct id. Another cluster may have a service of the same name.
    const same = going.filter((one) => oldNames.get(one) === installs.name);
    const other =
      same.find((one) => one.cluster === resource.cluster) ?? same.find((one) => one.block === undefined);
    const own = resource.before && resource;
    return { ...read(resource, installs), old: resource.action === undefined ? own : (other ?? own) };
  });
  const jobs = changes.flatMap((resource) => {
    const { installs } = resource.metadata;
    if (!installs?.isJob) return [];
    const [version, run, check] = ["Version", "Run", "Check"].map((id) =>
      named.get(resource.name.replace(/Resource$/, id)),
    );
    return { ...read(resource, installs, version), version, run, check, old: version?.before && version };
  });
  return { services, jobs };
}

/** Name of the service or job that a resource stops when it is destroyed. */
export function stoppedBy({ type, before, after }: Change): string | undefined {
  const { service: name, root } = inputOf(after ?? before);
  return type === "terraform_data" && name && root ? name : undefined;
}

function sensitiveValues(change: Change): string[] {
  const shown = [change.before, change.after].map((values) => (values?.triggers ?? {}) as Texts);
  return triggersOf(change).flatMap((triggers, side) =>
    Object.entries(triggers).flatMap(([name, value]) =>
      value && name.startsWith(VALUE_PREFIX) && value !== shown[side]?.[name] ? value : [],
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
  return Object.keys({ ...old, ...now }).filter(
    (name) => !PASSIVE_TRIGGERS.includes(name) && old[name] !== now[name],
  );
}

/** Whether the program gives a task another version, or another number of replicas. Terraform values do not count. */
export function hasOtherSpec(before: Change, after: Change = before): boolean {
  const [old, now] = [triggersOf(before)[0], triggersOf(after)[1]].map((triggers) => {
    const spec = specIn(triggers[SPEC_TRIGGER], {});
    return spec && JSON.stringify([versionOf(spec), spec.replicas]);
  });
  return now !== undefined && old !== now;
}

/** Why something is installed again although its spec is the same. */
export function whyChecked(changed: readonly string[]): string {
  if (changed.includes("repair")) return "repair";
  return changed.some((name) => name.startsWith("master_")) ? "new master" : "installed again";
}

/** The addresses of those resources that change. */
export function addressesOf(...changes: (Change | undefined)[]): string[] {
  return changes.flatMap((one) => (one?.action === undefined ? [] : one.address));
}

/** Whether a resource starts a service, installs or runs a job, ends an update, or uploads files to a volume. */
export function isOfTask({ metadata, block }: Change): boolean {
  const { installs, runs, endsUpdate } = metadata;
  const uploads = provisionerInput(block, "upload-files");
  return (installs ?? runs ?? endsUpdate ?? uploads) !== undefined;
}

/** The addresses of the resources that a deploy creates or replaces. */
export function installedIn(changes: readonly Change[]): Set<string> {
  return new Set(changes.flatMap((resource) => (isInstalled({ resource }) ? resource.address : [])));
}
