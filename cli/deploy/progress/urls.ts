import {
  chooseCluster,
  type ClusterOutput,
  hasDeclared,
  type StackOutputs,
} from "../../../client/cluster/outputs/cluster-outputs";
import { frontsOf, isAwsInstance, type KnownRoute, urlsOf } from "../../../client/cluster/urls";
import { clusterSummaries, metadataOf, type Template } from "../../../client/stacks/template";
import { givenUrl } from "../../../client/terminal/cluster-url";
import type { SharedWay } from "../../../lib/contracts/exposure";
import type { TaskSummary } from "../../../lib/contracts/summary-format";
import { isKnown, specIn } from "../summary/changes";
import type { Site } from "../url-check/site";
import { proxySites } from "../../../lib/contracts/proxy-sites";

/** A synthesized stack. */
export interface NamedTemplate {
  readonly name: string;
  readonly template: Template;
}

/** A cluster on which a deploy runs tasks, and which may serve them. */
export interface ServingCluster {
  /** The stack whose outputs have the addresses of its agents and load balancers. */
  readonly stack: string;
  /** Path of its construct there. */
  readonly path: string;
  readonly routes: DeclaredRoute[];
  /** Its `router.cidrs`, if the synth knows them. */
  readonly cidrs?: readonly string[];
  /** Its `router.routeCidrs`, which may have Terraform's expressions. */
  readonly routeCidrs?: readonly string[];
}

/** A route, with the kind of its certificate: `own`, `automatic` or `none`. */
interface DeclaredRoute {
  readonly route: string;
  readonly certificate: string;
  readonly task: string;
  readonly proxy?: string;
  readonly cidrs?: readonly string[];
  readonly hasCidrs?: true;
}

/** Number of URLs that are printed for a cluster. Without a load balancer, each agent has its own. */
const SHOWN = 10;

/** The clusters on which these stacks have tasks. The routes of other stacks are left out, because those may not be deployed. */
export function servingClusters(
  chosen: readonly NamedTemplate[],
  all: readonly NamedTemplate[],
): ServingCluster[] {
  const clustersOf = ({ name: stack, template }: NamedTemplate) =>
    clusterSummaries(template).map(([path, summary]) => ({ ...summary, stack, path, template }));
  const created = all.flatMap(clustersOf).filter(({ isImported }) => !isImported);
  const serving = new Map<string, ServingCluster>();
  for (const used of chosen.flatMap(clustersOf)) {
    const [same, ...others] = used.isImported ? created.filter(({ name }) => name === used.name) : [];
    const { stack, path, template, sharedWays } = same === undefined || others.length > 0 ? used : same;
    const routes = (used.tasks ?? []).flatMap((task) => [...routesOf(task, used.template), ...sitesOf(task)]);
    if (!used.tasks?.length || (routes.length === 0 && !mayHaveFront(template))) continue;
    serving.set(path, {
      stack,
      path,
      ...accessOf(sharedWays),
      routes: [...(serving.get(path)?.routes ?? []), ...routes],
    });
  }
  return [...serving.values()];
}

/** Behind a load balancer, the networks that matter are not in `router.cidrs`. */
function accessOf(ways: readonly SharedWay[] = []): Pick<ServingCluster, "cidrs" | "routeCidrs"> {
  const { ingress, guards } = ways.find(({ kind }) => kind === "route") ?? {};
  const isDirect = ingress?.every(({ via }) => via !== "load balancer");
  const cidrs = ingress?.flatMap(({ via, cidrs }) => (via === "trusted proxy" ? [] : cidrs));
  return { cidrs: isDirect ? literalCidrs(cidrs) : undefined, routeCidrs: guards?.cidrs };
}

function literalCidrs(value: unknown): string[] | undefined {
  return Array.isArray(value) && !value.join().includes("${") ? value.map(String) : undefined;
}

function mayHaveFront({ output = {} }: Template): boolean {
  return (
    hasDeclared(output) ||
    Object.values(output).some(({ value }) => (value as { urls?: unknown[] } | null)?.urls?.length)
  );
}

function sitesOf({ name: task, publishedPorts = [] }: TaskSummary): DeclaredRoute[] {
  return proxySites(publishedPorts.map((port) => ({ ...port, task }))).map(
    ({ route, hasCertificate, cidrs }) => ({
      route,
      task,
      proxy: task,
      cidrs: literalCidrs(cidrs),
      certificate: hasCertificate ? "own" : "none",
    }),
  );
}

function routesOf({ name, routes = [] }: TaskSummary, template: Template): DeclaredRoute[] {
  if (routes.length === 0) return [];
  const installed = [...metadataOf(template).values()].find(
    ({ installs }) => installs?.name === name,
  )?.installs;
  const declared = specIn(installed?.spec, {})?.routing?.routes ?? [];
  return routes.map((route, index) => {
    const { cidrs, certificate = "none", isPublic } = declared[index] ?? {};
    return {
      route,
      task: name,
      cidrs: isKnown(cidrs) ? literalCidrs(cidrs) : undefined,
      ...(cidrs && { hasCidrs: true }),
      certificate: certificate === "automatic" && !isPublic ? "none" : certificate,
    };
  });
}

/**
 * The URLs of a cluster, as `open` prints them, after any notes on them.
 *
 * @param uncertified host names for which this deploy has reported that they have no certificate yet
 */
export function urlLines(
  { path, routes }: ServingCluster,
  outputs: StackOutputs,
  uncertified: Pick<ReadonlySet<string>, "has">,
): string[] {
  const cluster = outputAt(path, outputs);
  if (cluster === undefined) return [];
  // whatever answers at that URL instead of the routers gets no certificates
  const isOrdered = (route: string) => !givenUrl() && !uncertified.has(route.split("/")[0] ?? "");
  const known: KnownRoute[] = routes
    // only Terraform knows the value of an expression
    .filter(({ route }) => !route.includes("${"))
    .map(({ route, certificate }) => ({
      route,
      hasCertificate: certificate === "own" || (certificate === "automatic" && isOrdered(route)),
    }));
  const fronts = { fronts: frontsOf(cluster), hasFront: cluster.urls.length > 0 && routes.length === 0 };
  const { urls, note } = urlsOf(known, fronts);
  const isPart = urls.length > SHOWN || known.length < routes.length;
  return [
    ...(note === undefined ? [] : [note]),
    ...(isPart ? [`to list all URLs, run: npx cdktf-mesos open`] : []),
    ...urls.slice(0, SHOWN),
  ];
}

/** The output of the cluster with this construct path. */
export function outputAt(path: string, outputs: StackOutputs): ClusterOutput | undefined {
  const declared = chooseCluster(outputs, hasDeclared(outputs) ? undefined : path);
  return (declared?.path ?? path) === path ? declared : chooseCluster(outputs, path);
}

/**
 * The facts that the program and the outputs have for the check of URLs.
 *
 * @param services those that were deployed, if not all; the routes of the others may be pending
 */
export function declaredSite(
  { routes, cidrs, routeCidrs }: ServingCluster,
  cluster: ClusterOutput,
  services: readonly string[] = [],
): Omit<Site, "uncertified" | "ownAddress" | "ipv6Addresses"> {
  return {
    routes: routes
      .filter(
        ({ route, task }) => !route.includes("${") && (services.length === 0 || services.includes(task)),
      )
      .map((route) => ({ ...route, hasCertificate: route.certificate !== "none" })),
    fronts: frontsOf(cluster),
    internalFronts: cluster.internal_urls,
    hasFront: cluster.urls.length > 0 && routes.length === 0,
    agents: cluster.agents.map(({ host }) => host),
    isOnAws: isAwsInstance(cluster.masters[0]?.instance_id),
    cidrs,
    routeCidrs,
  };
}
