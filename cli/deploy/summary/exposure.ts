/** Finds the ways from outside to a task that a plan opens, changes or closes. */
import type { SharedWay, Way } from "../../../lib/contracts/exposure";
import { remarksOn } from "../../../lib/contracts/exposure-remarks";
import {
  ALL_STACKS,
  hiddenText,
  networksText,
  ownerOf,
  PASSWORD,
  visitorsText,
  wayText,
} from "../../../lib/contracts/exposure-text";
import { portKey } from "../../../lib/contracts/router";
import type { ClusterSummary } from "../../../lib/contracts/summary-format";
import type { Values } from "../../../client/terraform/plan";
import { type Change, isSame, recordedSpecs, type Texts } from "./changes";
import { gainsOf, hasLivePassword, liveRoutes, revealer } from "./live-routes";
import { routingOf } from "./routes";
import type { Routes } from "./settings";
import type { Summary } from "./summary";
import { isInstalled, type Task, type Tasks } from "./tasks";

type Item = Summary["exposure"][number];

/** A way that is open after the deploy. */
interface OpenWay {
  readonly way: Way | SharedWay;
  /** Its key in the record. */
  readonly key: string;
  readonly visitors: string;
}

/** See `hasDefaultCidrs`. */
const KEPT_CIDRS = "routes that other stacks deployed with those networks keep them until their next deploy";

/** The entries of the record from `lib/access/exposure/exposure-record.ts`. Unknown ones are missing. */
export function exposureIn(values: Values | undefined): Texts | undefined {
  return values && ((values.triggers_replace ?? {}) as Texts);
}

/** The ways of a cluster that are open after the deploy. */
export function openWays(changes: readonly Change[], { name, ways, sharedWays }: ClusterSummary): OpenWay[] {
  const record = recordOf(changes, name);
  const after = exposureIn(record?.after);
  if (after === undefined) return [];
  const remarks = remarksOn(ways, hiddenText);
  return [...ways, ...sharedWays].flatMap((way, index) => {
    const key = record?.metadata.exposes?.[index];
    const later = () => `${visitorsText(way, laterNetworks)}${remarks.get(way as Way) ?? ""}`;
    return key ? { way, key, visitors: after[key] ?? later() } : [];
  });
}

/** The items of all clusters. Those with EVERYONE come first, so that a list that is cut still shows the word. */
export function exposureItems(
  changes: readonly Change[],
  tasks: Tasks,
  clusters: readonly ClusterSummary[],
): Item[] {
  const rank = ({ detail }: Item) => Number(!/^[^;]*EVERYONE/.test(detail));
  return clusters.flatMap((cluster) => itemsOf(cluster, changes, tasks)).sort((a, b) => rank(a) - rank(b));
}

/**
 * The record shows most changes. The services' own routes show the rest: the record hides paths, is written before the services
 * start, and is missing in a stack that an earlier release has deployed.
 */
function itemsOf(summary: ClusterSummary, changes: readonly Change[], tasks: Tasks): Item[] {
  const cluster = summary.name;
  const record = recordOf(changes, cluster);
  if (record?.after === undefined) return [];
  const open = openWays(changes, summary);
  const services = tasks.services.filter((one) => one.resource.cluster === cluster && isInstalled(one));
  const edits = new Map(services.flatMap((one) => [...editsOf(one, summary.ways, tasks)]));
  // Only the check of the key comes before the record.
  const isLive = changes.some((one) => one.cluster === cluster && one.before && !one.metadata.keyFiles);
  const before = exposureIn(record.before) ?? (isLive ? withoutRecord(open, services, tasks) : {});
  // The ways of a service that comes from another stack stay as they are.
  const isInState = (name: string) =>
    name === ALL_STACKS || tasks.teardownOf(name, cluster)?.before !== undefined;
  const left = new Map(Object.entries(before));
  const same = new Set(open.filter((one) => take(left, one.key, one.visitors) !== undefined));
  const live = liveRoutes(summary, tasks);
  const gains = gainsOf(live, summary.ways);
  const reveal = revealer([...live, ...summary.ways].flatMap(({ requests }) => requests ?? []));
  const item = (name: string, action: Item["action"], detail: string): Item => ({
    name,
    cluster,
    action,
    detail: reveal(detail),
    addresses: [],
  });

  const opened = open.flatMap((one) => {
    const gain = gains.get(one.way as Way);
    const [name, edit] = [ownerOf(one.way), edits.get(one.way as Way) ?? (gain && "change")];
    const more = gain ? `, NOW ALSO for ${gain.map(({ text }) => text).join(", ")}` : "";
    const detail = `${wayText(one.way)}: ${one.visitors}${more}`;
    const guard = `with ${PASSWORD}`;
    const loss = (had?: boolean) => (had && !one.visitors.includes(guard) ? `, NO LONGER ${guard}` : "");
    const hasPassword = hasLivePassword(one.way as Way, live);
    if (same.has(one) || !isInState(name)) return edit ? item(name, edit, detail + loss(hasPassword)) : [];
    const old = take(left, one.key);
    if (old === undefined) return item(name, "add", detail);
    // After a rollback, the record describes routes that have never served.
    if (hasPassword !== undefined && hasPassword !== old.includes(guard))
      return item(name, "change", detail + loss(hasPassword));
    const note = losesRouteCidrs(one, old, open, before) ? `; ${KEPT_CIDRS}` : "";
    return item(name, "change", `${detail}${loss(old.includes(guard))}; was ${old}${note}`);
  });
  // A service that leaves the stack has a line of its own, and may keep running in another one.
  const staying = new Set([ALL_STACKS, ...summary.tasks.map(({ name }) => name)]);
  const closed = [...left].flatMap(([key, old]) => {
    const [, name = "", way] = /^(.*?): (.*?)(?: #\d+)?$/s.exec(key) ?? [];
    return staying.has(name) ? item(name, "remove", `${way}; was ${old}`) : [];
  });
  return [...opened, ...closed];
}

/** Whether `router.routeCidrs` goes. It was set if the routes had other visitors than the routers. */
function losesRouteCidrs({ way }: OpenWay, old: string, open: readonly OpenWay[], before: Texts): boolean {
  const routers = open.find((one) => one.way.kind === "routers");
  return !("task" in way) && way.kind === "route" && !way.guards.cidrs && old !== before[routers?.key ?? ""];
}

function recordOf(changes: readonly Change[], cluster: string): Change | undefined {
  return changes.find((one) => one.cluster === cluster && one.metadata.exposes !== undefined);
}

/** Removes an entry with this key, and with these visitors if given, and returns its visitors. Hidden paths with the same tag differ only in a number, which is ignored. */
function take(entries: Map<string, string | undefined>, key: string, visitors?: string): string | undefined {
  const stem = (text: string) => text.replace(/ #\d+$/, "");
  for (const [other, old] of entries)
    if (stem(other) === stem(key) && old === (visitors ?? old) && entries.delete(other)) return old;
  return undefined;
}

/** Stands in for a missing record: all is as it is afterwards, apart from the published ports that go. */
function withoutRecord(open: readonly OpenWay[], services: readonly Task[], tasks: Tasks): Texts {
  const ports = services.flatMap((service) =>
    (routingOf(service, tasks).deployed?.ports ?? []).map((port) => {
      const way: Way = { ...port, kind: "published port", task: service.name, guards: {} };
      return [`${way.task}: ${wayText(way)}`, "open"];
    }),
  );
  return Object.fromEntries([...ports, ...open.map(({ key, visitors }) => [key, visitors])]) as Texts;
}

/** The ways to or through a service that it lacks now, or has with other guards. */
function editsOf(service: Task, all: readonly Way[], tasks: Tasks): Map<Way, "add" | "change"> {
  const { name, resource, old, spec } = service;
  const declarations = tasks.declaredOn(resource.cluster);
  const own = all.filter(({ task }) => task === name);
  const exists = declarations?.has(name) ?? tasks.teardownOf(name, resource.cluster)?.before !== undefined;
  if (!exists) return new Map(own.map((way) => [way, "add"]));
  const live = declarations ? declarations.get(name)?.spec : recordedSpecs(old)[0];
  if (live === undefined) return new Map();
  const { deployed = {}, declared = {} } = routingOf(service, tasks);
  const [before, after] = [entrancesOf(deployed, live.hostPorts), entrancesOf(declared, spec.hostPorts)];
  const routes = own.filter(({ kind }) => kind === "route");
  const edits = new Map<Way, "add" | "change">();
  for (const way of all.filter(({ task, proxy = task }) => proxy === name)) {
    const { requests, protocol, port } = way;
    const now = requests
      ? after[routes.findIndex((one) => isSame(one.requests, requests))]
      : after.find(({ id }) => id === `${protocol} ${port}`);
    const earlier = before.filter(({ id }) => id === now?.id);
    if (!earlier.some(({ access }) => access === now?.access))
      edits.set(way, earlier.length === 0 ? "add" : "change");
  }
  return edits;
}

/** The routes that reach the task, in their order, and then its ports. `access` differs if other visitors may pass. */
function entrancesOf(
  { routes = [], ports = [] }: Routes,
  hostPorts: readonly number[] = [],
): { id: string; access: string }[] {
  return [
    ...routes
      .filter(({ port }) => typeof port === "number")
      .map(({ host, path, port, cidrs, hasPassword, user, rateLimits }) => ({
        id: `${host ?? "*"}${path ?? ""}`,
        access: [port, cidrs?.toSorted(), hasPassword ?? user !== undefined, rateLimits?.length ?? 0].join(
          " ",
        ),
      })),
    ...ports.map(({ protocol, port, taskPort, cidrs }) => ({
      id: portKey({ protocol, port }),
      access: [taskPort, cidrs.toSorted()].join(" "),
    })),
    ...hostPorts.map((port) => ({ id: portKey({ protocol: "tcp", port }), access: "" })),
  ];
}

function laterNetworks(cidrs: readonly string[]): string {
  const unknown = "networks that are known only during the deploy (maybe EVERYONE)";
  return networksText(cidrs.map((one) => (one.includes("${") ? unknown : one)));
}
