import type { ClusterSummary } from "../../stacks/cluster-summary";
import { plural } from "../../terminal/plural";
import { byName, type Change, isTainted, scriptCall, triggersOf, uploadOf } from "./changes";
import { type Definition, replicasWith } from "./definitions";
import type { ServiceAction, ServiceItem } from "./summary";
import { changedTriggers, type Service, type Tasks, whyChecked } from "./tasks";
import type { Volume } from "./volumes";

/** The rest of a plan, as far as it concerns services. */
export interface Surroundings {
  readonly changes: readonly Change[];
  readonly volumes: readonly Volume[];
  readonly clusters: readonly ClusterSummary[];
}

type Effect = Pick<ServiceItem, "action" | "detail" | "hasDowntime">;

/** Finds what a plan does to each service. */
export function serviceItems(tasks: Tasks, surroundings: Surroundings): ServiceItem[] {
  const images = new Map(
    surroundings.changes
      .map(triggersOf)
      .flatMap(([old, now]) => (old.image && now.image ? [[now.image, old.image]] : [])),
  );
  const staying = tasks.services.filter(({ resource }) => resource.after !== undefined);
  const effects = new Map(staying.map((service) => [service, effectOf(service, tasks, images)]));
  for (const service of staying) {
    const machine = awaitedMachine(service, surroundings);
    if (machine !== undefined && effects.get(service)?.action !== "start")
      effects.set(service, {
        action: "restart",
        detail: `down until ${machine}, which has its volume, is ready`,
        hasDowntime: true,
      });
  }
  addFollowers(effects, surroundings.changes);
  const items = [...effects].flatMap(([{ name, resource }, effect]) => {
    const addresses = addressesOf(resource, tasks.teardownOf(name, resource.cluster));
    return effect === undefined ? [] : { name, cluster: resource.cluster, ...effect, addresses };
  });
  return [...items, ...stopped(tasks)].sort(byName);
}

function stopped({ leaving, services }: Tasks): ServiceItem[] {
  return leaving.flatMap(({ name, teardown, isJob }) => {
    if (isJob) return [];
    const { cluster } = teardown;
    const own = services.find((one) => one.name === name && one.resource.cluster === cluster)?.resource;
    const item = { name, cluster, addresses: addressesOf(own, teardown) };
    if (scriptCall(teardown, "on-masters") !== undefined)
      return { ...item, action: "stop", detail: "" } as const;
    return {
      ...item,
      action: "forget",
      detail: "no master is contacted, so it runs as long as its machines do",
    } as const;
  });
}

function addressesOf(...changes: (Change | undefined)[]): string[] {
  return changes.flatMap((one) => (one?.action === undefined ? [] : one.address));
}

/** @param images the deployed names of images from folders, by their new ones */
function effectOf(service: Service, tasks: Tasks, images: ReadonlyMap<string, string>): Effect | undefined {
  const { name, resource, definition } = service;
  if (resource.action !== "create" && resource.action !== "replace") return undefined;
  if (isTainted(resource)) return restart("may-restart", "its last deploy did not finish", definition);
  if (resource.action === "replace") return update(service, resource, images);
  if (tasks.teardownOf(name, resource.cluster)?.before === undefined)
    return { action: "start", detail: plural(definition.replicas, "replica") };
  // The definition has the service's name, so its hash finds the resource that it had under another construct id.
  const old = tasks.removed.find(
    (one) => replicasWith(triggersOf(one)[0].definition, definition.text) !== undefined,
  );
  return old
    ? update(service, old, images)
    : restart("may-restart", "the state lacks its definition", definition);
}

/** The launcher restarts only replicas whose own definition has changed. */
function update({ resource, definition }: Service, old: Change, images: ReadonlyMap<string, string>): Effect {
  const { text, image, replicas, environment } = definition;
  const [[before], [, after]] = [triggersOf(old), triggersOf(resource)];
  const changed = changedTriggers(old, resource);
  const same = changed.includes("definition") ? replicasWith(before.definition, text) : replicas;
  const oldImage = images.get(image) ?? image;
  const count =
    same ??
    (oldImage === image ? undefined : replicasWith(before.definition, text.replaceAll(image, oldImage)));
  if (count === undefined) return restart("restart", newDefinition(image, images), definition);

  const values = changed.filter((name) => name.startsWith("value_"));
  const parts = values.map((name) =>
    name === image ? "image" : environment.includes(name) ? "environment" : "definition",
  );
  const scaling = count === replicas ? [] : [`from ${count} to ${plural(replicas, "replica")}`];
  const news = [...new Set([...(same === undefined ? ["image"] : []), ...parts])].join(" and ");
  if (same === undefined || values.some((name) => after[name] !== undefined))
    return restart("restart", [`new ${news}`, ...scaling].join(", "), definition);
  if (changed.includes("volume_host"))
    return {
      action: "restart",
      detail: "down while the host of its volume is set up again",
      hasDowntime: true,
    };
  if (values.length > 0)
    return restart(
      "may-restart",
      [`its ${news} may change in this deploy`, ...scaling].join(", "),
      definition,
    );
  if (changed.includes("master_1") && !("master_2" in before))
    return {
      action: "restart",
      detail: "the only master is new, so it is down until it starts again",
      hasDowntime: true,
    };
  if (scaling.length > 0) return { action: "scale", detail: `${scaling[0]}; the others keep running` };
  const why = changed.some((name) => name.startsWith("route")) ? "new routes" : whyChecked(changed);
  return { action: "check", detail: `${why}; running tasks continue` };
}

/** The state does not show what else has changed. The image is the most likely part, so it is named. */
function newDefinition(image: string, images: ReadonlyMap<string, string>): string {
  if (images.has(image)) return images.get(image) === image ? "new definition" : "new image and definition";
  return /^(?:value_\d+)?$/.test(image) ? "new definition" : `new definition, with ${image}`;
}

function restart(action: ServiceAction, why: string, { stopsFirst, replicas }: Definition): Effect {
  if (!stopsFirst) return { action, detail: `${why}; rolling`, hasDowntime: false };
  if (replicas > 1)
    return { action, detail: `${why}; rolling, each replica stops first`, hasDowntime: false };
  return { action, detail: `${why}; not rolling, so it is down meanwhile`, hasDowntime: true };
}

/** The machine with a volume of the service, if the plan replaces or stops it. */
function awaitedMachine(
  { name, resource: { cluster } }: Service,
  { clusters, volumes }: Surroundings,
): string | undefined {
  const down = volumes.filter((one) => one.cluster === cluster && one.isInterrupted);
  if (down.length === 0) return undefined;
  const own = clusters
    .find((one) => one.name === cluster)
    ?.tasks?.find((task) => task.name === name)?.volumes;
  return down.find((volume) => own?.some((one) => one.name === volume.name))?.host;
}

/** Adds the services that the launcher restarts each time another one has started: those with `restartAfter` in a link. */
function addFollowers(effects: Map<Service, Effect | undefined>, changes: readonly Change[]): void {
  const amendments = new Map(
    changes.flatMap((one) => {
      const text = uploadOf(one, "/etc/amendments");
      return text === undefined ? [] : [[one.cluster, text] as const];
    }),
  );
  const restarting = [...effects].filter(([, effect]) => /start|scale/.test(effect?.action ?? ""));
  for (const [{ name, resource }, effect] of restarting) {
    const line = amendments
      .get(resource.cluster)
      ?.split("\n")
      .find((one) => one.startsWith(`${name} `));
    const followers = /"restarts":"([^"]*)"/.exec(line ?? "")?.[1]?.split(" ") ?? [];
    for (const [other, own] of followers.length === 0 ? [] : effects) {
      const isFollower = followers.includes(other.name) && other.resource.cluster === resource.cluster;
      if (!isFollower || own?.action === "start" || own?.action.endsWith("restart")) continue;
      const detail = `${own?.action === "scale" ? `${plural(other.definition.replicas, "replica")}; ` : ""}follows ${name}; down meanwhile`;
      // Fewer replicas start none.
      const isCertain = effect?.action === "start" || effect?.action === "restart";
      const follows: Effect = { action: isCertain ? "restart" : "may-restart", detail, hasDowntime: true };
      effects.set(other, follows);
      restarting.push([other, follows]);
    }
  }
}
