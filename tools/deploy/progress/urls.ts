import { chooseCluster, hasDeclared, type StackOutputs } from "../../cluster-client/outputs/cluster-outputs";
import { frontsOf, type KnownRoute, urlsOf } from "../../cluster-client/urls";
import { clusterSummaries, type Task } from "../../stacks/cluster-summary";
import { allResourcesOf, blocksOf, type Template } from "../../stacks/template";
import { givenUrl } from "../../terminal/cluster-url";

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
}

/** A route, with the kind of its certificate: `own`, `automatic` or `none`. */
interface DeclaredRoute {
  readonly route: string;
  readonly certificate: string;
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
    const { stack, path, template } = same === undefined || others.length > 0 ? used : same;
    const routes = (used.tasks ?? []).flatMap((task) => routesOf(task, used.template));
    if (!used.tasks?.length || (routes.length === 0 && !mayHaveFront(template))) continue;
    serving.set(path, { stack, path, routes: [...(serving.get(path)?.routes ?? []), ...routes] });
  }
  return [...serving.values()];
}

function mayHaveFront({ output = {} }: Template): boolean {
  return (
    hasDeclared(output) ||
    Object.values(output).some(({ value }) => (value as { urls?: unknown[] } | null)?.urls?.length)
  );
}

/** The kinds of certificates are only in the file that the masters get. It may contain expressions, so it need not be JSON. */
function routesOf({ name, routes = [] }: Task, template: Template): DeclaredRoute[] {
  if (routes.length === 0) return [];
  const file = allResourcesOf(template)
    .flatMap(({ args }) => blocksOf(args.provisioner).flatMap((one) => blocksOf(one.file)))
    .find(({ destination }) => String(destination).endsWith(`/${name}.routes`));
  const values = (pattern: RegExp) => [...String(file?.content).matchAll(pattern)].map((match) => match[1]);
  const [kinds, arePublic] = [values(/"certificate":"(\w+)"/g), values(/"isPublic":(\w+)/g)];
  return routes.map((route, index) => {
    const kind = kinds[index] ?? "none";
    return { route, certificate: kind === "automatic" && arePublic[index] !== "true" ? "none" : kind };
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
  uncertified: ReadonlySet<string>,
): string[] {
  const declared = chooseCluster(outputs, hasDeclared(outputs) ? undefined : path);
  const cluster = (declared?.path ?? path) === path ? declared : chooseCluster(outputs, path);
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
