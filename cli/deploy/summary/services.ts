import { IMAGE_VOLUMES_PATH } from "../../../lib/contracts/definition-format";
import { HOLD_SEC } from "../../../machines/protocol/lifecycle-format";
import { type TaskVersion, versionOf } from "../../../lib/contracts/task-spec";
import type { ClusterSummary } from "../../../lib/contracts/summary-format";
import { byName, isSame, recordedSpecs, stopsTasks, triggersOf } from "./changes";
import { type Comparison, newVolumeHost, withMasters, withState, compare } from "./comparison";
import type { Declaration } from "./declarations";
import { arrival } from "./moves";
import { hasOtherRouting, preservesWebRoutes } from "./routes";
import { firstReplicas, scalingOf } from "./scales";
import type { ServiceAction, ServiceItem } from "./summary";
import {
  addressesOf,
  changedTriggers,
  isInstalled,
  isRenamed,
  type Leaving,
  type Task,
  type Tasks,
  whyChecked,
} from "./tasks";
import type { Volume } from "./volumes";

/** The rest of a plan, as far as it concerns services. */
export interface PlanContext {
  readonly volumes: readonly Volume[];
  readonly clusters: readonly ClusterSummary[];
}

/** The effect of a plan on a service. */
export interface ServiceChange {
  readonly item: ServiceItem;
  /** The version of its tasks that end, or may end, as far as that is known; undefined if none does. */
  readonly ending?: TaskVersion;
}

interface Effect {
  readonly action: ServiceAction;
  /** The changes that cause it. */
  readonly reasons: readonly string[];
  /** The consequence for its tasks, like "rolling". */
  readonly outcome?: string;
  readonly hasDowntime?: boolean;
  /** Of `scale`: whether there will be more replicas. */
  readonly grows?: boolean;
}

type Effects = Map<Task, Effect | undefined>;

/** Finds what a plan does to each service. */
export function serviceChanges(tasks: Tasks, surroundings: PlanContext): ServiceChange[] {
  const staying = tasks.services.filter(({ resource }) => resource.after !== undefined);
  const effects: Effects = new Map(
    staying.map((service) => {
      const own = isInstalled(service) ? effectOf(service, tasks) : repetition(service, tasks);
      return [service, withOutage(own, outageOf(service, surroundings))];
    }),
  );
  addFollowers(effects, tasks);
  const changes = [...effects].flatMap(([service, effect]) =>
    effect ? changeOf(service, effect, tasks) : [],
  );
  return [...changes, ...stopped(tasks)].sort((one, other) => byName(one.item, other.item));
}

function changeOf({ name, resource, old, spec }: Task, effect: Effect, tasks: Tasks): ServiceChange {
  const { action, reasons, outcome, hasDowntime, grows } = effect;
  const { cluster } = resource;
  const detail = [reasons.join(", "), outcome].filter(Boolean).join("; ");
  const addresses = addressesOf(resource, tasks.teardownOf(name, cluster));
  const ends = action.endsWith("restart") || (action === "scale" && !grows);
  return {
    item: { name, cluster, action, detail, hasDowntime, addresses },
    ending: ends ? (tasks.declaredOn(cluster)?.get(name)?.spec ?? recordedSpecs(old)[0] ?? spec) : undefined,
  };
}

function stopped(tasks: Tasks): ServiceChange[] {
  return tasks.leaving.flatMap(({ name, teardown, isJob, spec, nextStack, former = [] }): ServiceChange[] => {
    if (isJob) return [];
    const { cluster } = teardown;
    const ofCluster = tasks.services.filter((one) => one.resource.cluster === cluster);
    const own = ofCluster.find((one) => one.name === name);
    const item = { name, cluster, addresses: addressesOf(own?.resource, ...former, teardown) };
    if (!stopsTasks(teardown)) {
      const detail = "no master is contacted, so it runs as long as its machines do";
      return [{ item: { ...item, action: "forget", detail } }];
    }
    if (nextStack !== undefined) {
      const detail = `moves to the stack ${nextStack}; keeps running`;
      return [{ item: { ...item, action: "forget", detail } }];
    }
    const successor = ofCluster.find((one) => isRenamed(one, tasks) && formerOf(one, tasks)?.name === name);
    const detail = successor === undefined ? "" : `renamed to ${successor.name}`;
    const ending = spec ?? (own ?? successor)?.spec;
    return [{ item: { ...item, action: "stop", detail }, ending }];
  });
}

/** The service that goes, and whose construct now declares this one. */
function formerOf({ resource }: Task, { leaving }: Tasks): Leaving | undefined {
  const [old] = recordedSpecs(resource);
  return leaving.find((one) => one.name === old?.name && one.teardown.cluster === resource.cluster);
}

function effectOf(service: Task, tasks: Tasks): Effect {
  const { name, resource } = service;
  const declarations = tasks.declaredOn(resource.cluster);
  const declaration = declarations?.get(name);
  const teardown = tasks.teardownOf(name, resource.cluster);
  const [before, after] = triggersOf(resource);
  if (after.unstarted) return withoutStart(service, declaration, tasks);
  if (before.unstarted && declaration?.isStopped) return start(service, tasks);
  if (declaration?.isJob)
    return { action: "start", reasons: ["it was a job until now", firstReplicas(service)] };
  if (declaration === undefined && teardown?.before === undefined) return start(service, tasks);
  if (declaration === undefined && declarations !== undefined)
    return {
      action: "start",
      reasons: [firstReplicas(service)],
      outcome: "it is missing on the cluster",
    };
  const comparison = declaration ? withMasters(service, declaration, tasks) : withState(service, tasks);
  const effect = update(service, comparison, arrival(declaration, teardown), declaration);
  if (!declaration?.isStopped) return effect;
  const reasons = changesIn(effect);
  return { action: "start", reasons, outcome: "it is stopped, and this deploy starts it again" };
}

/** `--no-start` installs new services, and changes stopped ones. */
function withoutStart(service: Task, declaration: Declaration | undefined, tasks: Tasks): Effect {
  if (declaration === undefined || declaration.isJob)
    return { action: "create", reasons: [firstReplicas(service)], outcome: "not started" };
  const effect = update(service, withMasters(service, declaration, tasks), [], declaration);
  return { action: "create", reasons: changesIn(effect), outcome: "stays stopped" };
}

/** The masters repeat an update that they have undone, although its resource stays. */
function repetition(service: Task, tasks: Tasks): Effect | undefined {
  const declaration = tasks.declaredOn(service.resource.cluster)?.get(service.name);
  if (!declaration?.isUndone || declaration.isStopped) return undefined;
  const comparison = withMasters(service, declaration, tasks);
  return update(service, comparison, ["the last deploy rolled it back"], declaration);
}

/** No line of the program shows that the service gets a volume. */
function retainedImageData({ spec }: Task): string | undefined {
  const store = spec.volumes?.find(({ path }) => path === IMAGE_VOLUMES_PATH);
  return store && `keeps its image's VOLUME in ${store.folder.split("/").at(-1)}/${store.subPath}`;
}

/** Terraform stops the services that go before it starts any. */
function start(service: Task, tasks: Tasks): Effect {
  const replicas = firstReplicas(service);
  if (!isRenamed(service, tasks))
    return { action: "start", reasons: [replicas], outcome: retainedImageData(service) };
  const former = formerOf(service, tasks)?.name;
  const [before, after] = recordedSpecs(service.resource);
  const redaction = { sensitive: tasks.sensitive, knowsOld: true };
  const changes = before && after && compare(versionOf(before), versionOf(after), redaction);
  const isInTheWay = !before || !!before.volumes?.length || !!before.hostPorts?.length;
  return {
    action: "start",
    reasons: [
      former === undefined ? "renamed" : `renamed from ${former}`,
      ...(changes?.reasons ?? []),
      replicas,
    ],
    outcome: isInTheWay
      ? "the old one stops first, so it is down meanwhile"
      : "the old one serves meanwhile if it can",
    hasDowntime: true,
  };
}

/** The launcher restarts only replicas whose version has changed. */
function update(
  task: Task,
  { differs, reasons, replicas: before }: Comparison,
  moves: readonly string[],
  declaration: Declaration | undefined,
): Effect {
  const { resource, old, spec } = task;
  const { replicas, reasons: scaling, change } = scalingOf(task, before, declaration);
  if (differs !== "no") {
    const common = {
      action: differs === "yes" ? "restart" : "may-restart",
      reasons: [...moves, ...reasons, ...scaling],
    } as const;
    if (spec.updateStrategy !== "STOP_FIRST")
      return { ...common, outcome: rollingText(task, declaration), hasDowntime: false };
    if (replicas > 1) return { ...common, outcome: "rolling, each replica stops first", hasDowntime: false };
    // A move stops the service, and routers hold no requests for a stopped one.
    const staysOnHost = newVolumeHost(declaration?.spec ?? recordedSpecs(old)[0], spec) === undefined;
    const outcome =
      staysOnHost && preservesWebRoutes(task, declaration)
        ? `not rolling, but the routers hold its web requests for up to ${HOLD_SEC} s`
        : "not rolling, so it is down meanwhile";
    return { ...common, outcome, hasDowntime: true };
  }
  if (change !== 0)
    return {
      action: "scale",
      reasons: [...moves, ...scaling],
      outcome: "the others keep running",
      grows: change > 0,
    };
  if (scaling.length > 0)
    return { action: "check", reasons: [...moves, ...scaling], outcome: "running tasks continue" };
  const changed = old === undefined ? [] : changedTriggers(old, resource);
  const hasOtherCanary = old !== undefined && !isSame(recordedSpecs(old)[0]?.canary, spec.canary);
  const why = hasOtherRouting(task) ? "new routes" : hasOtherCanary ? "changes canary" : whyChecked(changed);
  return {
    action: "check",
    reasons: moves.length > 0 ? moves : [resource.isTainted ? "its last deploy did not finish" : why],
    outcome: "running tasks continue",
  };
}

/** A canary needs an old version that serves routes. */
function rollingText({ old, spec: { canary } }: Task, declaration: Declaration | undefined): string {
  const before = declaration?.spec ?? recordedSpecs(old)[0];
  if (canary === undefined || !before?.served?.http.length) return "rolling";
  return `a canary with up to ${canary.percent}% of the requests, then rolling`;
}

/** The change of a machine that takes a service down, whatever happens to its spec. */
function outageOf(
  { name, resource, old, spec }: Task,
  { clusters, volumes }: PlanContext,
): string | undefined {
  const { cluster } = resource;
  const own = clusters.find((one) => one.name === cluster)?.tasks.find((task) => task.name === name)?.volumes;
  const awaited = volumes.find(
    (volume) =>
      volume.isInterrupted && volume.cluster === cluster && own?.some((one) => one.name === volume.name),
  );
  if (awaited !== undefined) return `down until ${awaited.host}, which has its volume, is ready`;
  if (old === undefined) return undefined;
  const [before] = triggersOf(old);
  const changed = changedTriggers(old, resource);
  const preservesVolume = recordedSpecs(old)[0]?.volumes?.[0]?.resource === spec.volumes?.[0]?.resource;
  if (changed.includes("volume_host") && preservesVolume)
    return "down while the host of its volume is set up again";
  if (changed.includes("master_1") && !("master_2" in before))
    return "the only master is new, so it is down until it starts again";
  return undefined;
}

function withOutage(own: Effect | undefined, outcome: string | undefined): Effect | undefined {
  if (outcome === undefined || own?.action === "start" || own?.action === "create") return own;
  return { action: "restart", reasons: changesIn(own), outcome, hasDowntime: true };
}

/** The reasons to keep when another effect replaces this one. Those of a check name no change. */
function changesIn(effect: Effect | undefined): readonly string[] {
  return effect === undefined || effect.action === "check" ? [] : effect.reasons;
}

/** Adds the services that the launcher restarts each time another one has started: those with `restartAfter` in a link. */
function addFollowers(effects: Effects, tasks: Tasks): void {
  const starts = (effect?: Effect) =>
    effect !== undefined && (effect.action.endsWith("start") || effect.grows);
  const starting = new Set([...effects.keys()].filter((service) => starts(effects.get(service))));
  // The loop also visits what it adds.
  for (const service of starting) {
    const { name, resource, amendment } = service;
    const followers = amendment.restarts ?? [];
    const isCertain = effects.get(service)?.action !== "may-restart";
    for (const [other, own] of followers.length === 0 ? [] : effects) {
      const isFollower = followers.includes(other.name) && other.resource.cluster === resource.cluster;
      const isStopped = tasks.declaredOn(resource.cluster)?.get(other.name)?.isStopped;
      if (!isFollower || isStopped || own?.action === "start") continue;
      const effect = following(own, name, isCertain);
      effects.set(other, effect);
      if (effect.action === own?.action) continue;
      starting.delete(other);
      starting.add(other);
    }
  }
}

function following(own: Effect | undefined, leader: string, isCertain: boolean): Effect {
  const reasons = new Set([...changesIn(own), `restarts after ${leader}`]);
  return {
    action: isCertain || own?.action === "restart" ? "restart" : "may-restart",
    reasons: [...reasons],
    outcome: own?.hasDowntime ? own.outcome : isCertain ? "down meanwhile" : "down if that restarts",
    hasDowntime: true,
  };
}
