/** Finds the resources of services and jobs in a plan. */
import type { ClusterSummary } from "../../stacks/cluster-summary";
import { type Change, inputOf, scriptCall, triggersOf, uploadOf } from "./changes";
import { type Definition, readDefinition } from "./definitions";

/** A service that the code declares. */
export interface Service {
  readonly name: string;
  readonly definition: Definition;
  /** The resource that installs it, from `lib/mesos/mesos-task.ts`. */
  readonly resource: Change;
}

/** The services and jobs of a plan. */
export interface Tasks {
  readonly services: readonly Service[];
  /** The resources of services whose constructs were removed from the code, or have another id now. They do not have their names. */
  readonly removed: readonly Change[];
  /** The resource that stops a service or job when it is destroyed, from `lib/mesos/cluster/teardown.ts`. */
  readonly teardownOf: (name: string, cluster: string | undefined) => Change | undefined;
  /** Services and jobs that go, by their names. */
  readonly leaving: readonly { readonly name: string; readonly teardown: Change; readonly isJob: boolean }[];
}

/** Finds the services and jobs of a plan. */
export function tasksOf(changes: readonly Change[], clusters: readonly ClusterSummary[]): Tasks {
  const services = changes.flatMap(serviceOf);
  const removed = changes.filter((one) => one.block === undefined && isService(one));
  const teardowns = changes.flatMap((teardown) => {
    const { service: name, root } = inputOf(teardown.after ?? teardown.before);
    return teardown.type === "terraform_data" && name && root ? [{ name, teardown }] : [];
  });
  const byName = new Map(teardowns.map(({ name, teardown }) => [`${teardown.cluster}/${name}`, teardown]));
  const jobs = new Set(changes.map((one) => scriptCall(one, "deploy-job")?.args[1]));
  const declared = new Set(
    [...services, ...clusters.flatMap(({ tasks = [] }) => tasks)].map(({ name }) => name),
  );
  const isRenamed = ({ name, resource }: Service) =>
    resource.action === "replace" && byName.get(`${resource.cluster}/${name}`)?.action === "create";
  // A name that the code no longer has does not show its kind. But it is no service if none is removed or renamed.
  const isJob = (name: string) =>
    jobs.has(name) || (!declared.has(name) && removed.length === 0 && !services.some(isRenamed));
  return {
    services,
    removed,
    teardownOf: (name, cluster) => byName.get(`${cluster}/${name}`),
    leaving: teardowns
      .filter(({ teardown }) => teardown.action === "destroy")
      .map((one) => ({ ...one, isJob: isJob(one.name) })),
  };
}

function serviceOf(resource: Change): Service[] {
  const call = scriptCall(resource, "start-service");
  const name = call?.args[0];
  if (call === undefined || name === undefined) return [];
  const upload = call.environment.DEFINITIONS || uploadOf(resource, `/${name}.json`);
  return [{ name, definition: readDefinition(upload ?? ""), resource }];
}

function isService(change: Change): boolean {
  const [before] = triggersOf(change);
  return "definition" in before && "repair" in before;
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
