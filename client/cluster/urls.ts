import { givenUrl } from "../terminal/cluster-url";
import type { ClusterOutput } from "./outputs/cluster-outputs";

/** A route of a task. */
export interface KnownRoute {
  /** Host name and path. */
  readonly route: string;
  readonly hasCertificate: boolean;
  /** The task that serves it in place of the routers. */
  readonly proxy?: string;
}

/**
 * URLs at which a cluster answers: `CDKTF_MESOS_URL` if it is set, or else those of its load balancers, or of its agents. On AWS only
 * masters keep their addresses, so those that are agents too stand for all.
 */
export function frontsOf({ urls, masters, agents }: ClusterOutput): readonly string[] {
  const url = givenUrl();
  if (url) return [url];
  const instances = masters.map(({ instance_id: id = "" }) => id).filter(isAwsInstance);
  const fixed = agents.filter(({ instance_id: id = "" }) => instances.includes(id));
  return urls.length > 0
    ? urls
    : [...new Set((fixed.length > 0 ? fixed : agents).map(({ host }) => `http://${host}`))];
}

/**
 * The URLs of routes, or without any those of the load balancers, and a note if the user must see to DNS. HTTPS is used if the
 * routers have a certificate, or a load balancer ends it.
 */
export function urlsOf(
  routes: readonly KnownRoute[],
  { fronts, hasFront }: { readonly fronts: readonly string[]; readonly hasFront?: boolean },
): { readonly urls: readonly string[]; readonly note?: string } {
  if (routes.length === 0) return { urls: hasFront ? fronts : [] };
  const isBehindHttps = fronts.some((url) => url.startsWith("https:"));
  const urls = routes.flatMap(({ route, hasCertificate }) =>
    isForAnyHost(route)
      ? fronts.map((url) => `${url}${route.slice(1)}`)
      : `${isBehindHttps || hasCertificate ? "https" : "http"}://${route}`,
  );
  if (fronts.length === 0 || routes.every(({ route }) => isForAnyHost(route))) return { urls };
  const named = `${fronts.slice(0, NAMED).join(", ")}${fronts.length > NAMED ? " and its other agents" : ""}`;
  return { urls, note: `host names must point to the cluster, which answers at ${named}` };
}

/** Whether an instance id is that of a machine on AWS, and not of a host of your own. */
export function isAwsInstance(id = ""): boolean {
  return /^i-[0-9a-f]{17}$/.test(id);
}

/** Number of agents that the note names. */
const NAMED = 20;

function isForAnyHost(route: string): boolean {
  return /^\*(\/|$)/.test(route);
}
