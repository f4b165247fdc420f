/** Finds out why a URL does not work from this computer. */
import { BlockList, isIPv4 } from "node:net";
import {
  MAYBE_GRPC_HEADER,
  NO_ROUTE_HEADER,
  REPLICAS_HEADER,
  STATE_PATH,
} from "../../../lib/contracts/router";
import { MAINTENANCE_HEADER } from "../../../lib/contracts/traffic-rules";
import type { Network, Reply } from "./network";
import { isLimited, type Page, type Site, usesRouteCidrs } from "./site";

/** Exit codes of curl: https://curl.se/libcurl/c/libcurl-errors.html */
const CURL = { unresolved: [6], unreachable: [7, 28], untrusted: [51, 60], handshake: [35] };

const STATUS = "npx cdktf-mesos status";

/** The cause for a page behind an internal load balancer that does not answer. */
export const INTERNAL = [
  "The load balancer is internal: it answers only clients in its cidrs, from the VPC or a network that is connected to it.",
];

/** Requests a page, and returns the likely causes of its failure, each with its fix; none if it works. */
export async function causesOf({ url, route }: Page, site: Site, network: Network): Promise<string[]> {
  const target = new URL(url);
  const front = new URL(site.fronts[0] ?? url);
  const isOwnName = !site.fronts.some((one) => new URL(one).hostname === target.hostname);
  const [reply, state] = await Promise.all([network.request(url), probe(target.origin, network)]);
  if (isInternal(target, site) && (is(reply, "unresolved") || is(reply, "unreachable"))) return INTERNAL;
  const isRouter = hasHeader(state.text, REPLICAS_HEADER);
  if (isRouter && site.proxy !== undefined) {
    const address = (await site.ownAddress()) ?? "your address";
    return [`The cluster's router answers in place of ${site.proxy}. Check that portCidrs has ${address}.`];
  }
  if (reply.status !== undefined && (isRouter || !isOwnName || route === undefined))
    return responseCauses(reply, site, route);

  const dns = await dnsCauses(target.hostname, { reply, isOwnName, isRouter }, site, network);
  // If the name points elsewhere, the cluster's own ports are tried, so that all problems show at once.
  const isAstray = dns.length > 0 && !isRouter;
  const host = isAstray ? front.host : target.host;
  const schemes = site.proxy === undefined ? ["http:", target.protocol] : [target.protocol];
  const origins = [...new Set(schemes)].map((scheme) => `${scheme}//${host}`);
  const causes = [...dns, ...(await portCauses(origins, site, network))];
  // without a certificate, Caddy breaks off the handshake
  const lacksCertificate = is(reply, "untrusted") || (site.proxy !== undefined && is(reply, "handshake"));
  if (lacksCertificate && !isAstray) causes.push(certificateCause(target.hostname, reply, site));
  if (causes.length > 0) return causes;
  if (reply.status !== undefined) return responseCauses(reply, site, route);
  return isRouter
    ? [
        `The router answers, but the application does not (${reply.error}). It may still be starting; see ${STATUS}.`,
      ]
    : [`The request has failed: ${reply.error}`];
}

/** The host name of a route may point to any of the load balancers. */
function isInternal({ hostname }: URL, { fronts, internalFronts = [] }: Site): boolean {
  const own = fronts.filter((url) => new URL(url).hostname === hostname);
  return fronts.length > 0 && (own.length > 0 ? own : fronts).every((url) => internalFronts.includes(url));
}

function is({ code = 0, status }: Reply, failure: keyof typeof CURL): boolean {
  return status === undefined && CURL[failure].includes(code);
}

export function hasHeader(reply: string, name: string): boolean {
  return reply.toLowerCase().includes(`\r\n${name}:`);
}

/** It sends nothing secret, and must get through before there is a certificate. */
function probe(origin: string, network: Network): Promise<Reply> {
  return network.request(`${origin}${STATE_PATH}`, ["--insecure"]);
}

/** The application's own responses are fine, also a 401, 403 or 404. */
async function responseCauses(
  { status = 0, text }: Reply,
  site: Site,
  route: Page["route"],
): Promise<string[]> {
  // HAProxy's page for `http-request deny`
  if (status === 403 && text.includes("Request forbidden by administrative rules")) {
    const address = (await site.ownAddress()) ?? "your address";
    const ipv6 = site.cidrs?.some((one) => one.includes(":"))
      ? ", and your IPv6 network if you have one"
      : "";
    const isShared = usesRouteCidrs(route, site);
    const setting = isShared ? "The cluster's router.routeCidrs" : "The route's cidrs";
    const otherwise = isShared === undefined ? " If the route has none, add it to router.routeCidrs." : "";
    return [
      `${setting} do not allow this computer (status 403). To open it from here, add ${address} to them${ipv6}.${otherwise}`,
    ];
  }
  if (status === 404 && hasHeader(text, NO_ROUTE_HEADER))
    return [`The router does not have this route (status 404); see ${STATUS}.`];
  // Maintenance is on purpose, and a gRPC server need not answer a GET.
  return status >= 500 && !hasHeader(text, MAINTENANCE_HEADER) && !hasHeader(text, MAYBE_GRPC_HEADER)
    ? [`It answers with status ${status}; see ${STATUS}, and the service's logs.`]
    : [];
}

async function dnsCauses(
  name: string,
  { reply, isOwnName, isRouter }: { reply: Reply; isOwnName: boolean; isRouter: boolean },
  { fronts, agents, proxy, ipv6Addresses }: Site,
  network: Network,
): Promise<string[]> {
  const hosts = fronts.map((url) => new URL(url).hostname);
  const [front = "the cluster"] = hosts;
  if (is(reply, "unresolved")) {
    const fix = isOwnName
      ? ` Add ${isIPv4(front) ? "an A record" : "a record"} that points it to ${front}.`
      : "";
    return [`DNS has no address for ${name}.${fix} A new record can take a while to reach this computer.`];
  }
  if (!isOwnName) return [];
  const [found = [], ...lists] = await Promise.all(
    [name, ...hosts, ...agents].map((one) => network.lookUp(one)),
  );
  // An agent's name may have an AAAA record although its router serves no IPv6. Published ports never do.
  const ofBalancers = lists.filter(
    (_, index) => index < hosts.length && !agents.includes(hosts[index] ?? ""),
  );
  const mayBeIpv6 = proxy === undefined && !found.every((address) => isIPv4(address));
  const ours = [
    ...lists.flat().filter((address) => isIPv4(address)),
    ...(mayBeIpv6 ? [...ofBalancers.flat(), ...(await ipv6Addresses())] : []),
  ];
  const others = found.filter((address) => !ours.includes(address));
  if (others.length === 0 || ours.length === 0) return [];
  if (others.length < found.length)
    return [
      `DNS also points ${name} to ${others.join(", ")}. Remove all A and AAAA records but those of the cluster.`,
    ];
  // a proxy, a forwarded port or a shared address
  if (isRouter) return [];
  return [
    `DNS points ${name} to ${others.join(", ")}, where the cluster does not answer. The cluster is at ${front}.`,
  ];
}

async function portCauses(origins: readonly string[], site: Site, network: Network): Promise<string[]> {
  const replies = await Promise.all(origins.map((origin) => probe(origin, network)));
  const closed = origins
    .filter((_, index) => is(replies[index] as Reply, "unreachable"))
    .map((one) => new URL(one));
  if (closed[0] === undefined) return [];
  const numbers = closed.map(({ port, protocol }) => port || (protocol === "https:" ? 443 : 80));
  const ports = `TCP port${closed.length > 1 ? "s" : ""} ${numbers.join(" and ")}`;
  const fact = `This computer cannot reach ${ports} of ${closed[0].hostname}.`;
  const firewall = site.isOnAws
    ? "a firewall in between blocks the connection, or a new load balancer needs a few more minutes."
    : `your provider's firewall blocks the connection: open ${ports} there.`;
  // `cidrs` treat both ports alike
  if (closed.length < origins.length || site.cidrs?.includes("0.0.0.0/0"))
    return [`${fact} Most likely, ${firewall}`];
  const address = await site.ownAddress();
  const property = site.proxy === undefined ? "router.cidrs" : "portCidrs";
  if (address === undefined || !isLimited(site.cidrs)) {
    const cidrs =
      site.routes.length > 0
        ? "the cidrs of the router or load balancer"
        : "the port's cidrs (in the demo shop, TF_VAR_shop_cidrs)";
    return [
      `${fact} Check that ${site.proxy === undefined ? cidrs : property} allow ${address ?? "your address"}. If they do, ${firewall}`,
    ];
  }
  return allows(site.cidrs, address)
    ? [`${fact} Your address ${address} is in ${property}, so most likely ${firewall}`]
    : [`${fact} Your address ${address} is not in ${property}. To open the site from here, add it.`];
}

function allows(cidrs: readonly string[], address: string): boolean {
  const list = new BlockList();
  for (const [network = "", prefix] of cidrs.map((cidr) => cidr.split("/")))
    if (isIPv4(network)) list.addSubnet(network, Number(prefix));
  return list.check(address);
}

function certificateCause(name: string, { error }: Reply, { uncertified, proxy, cidrs }: Site): string {
  if (proxy !== undefined) {
    const why = isLimited(cidrs)
      ? "Let's Encrypt can reach it only if portCidrs has 0.0.0.0/0"
      : "A new one may still be on order";
    return (
      `${proxy} answers, but has no certificate that this computer accepts (${error}). That is normal if it signs its own. ` +
      `${why}; see npx cdktf-mesos logs ${proxy}.`
    );
  }
  const reason = uncertified.get(name);
  return reason === undefined
    ? `This computer does not accept the certificate (${error}). A new one may still be on order; see ${STATUS}.`
    : `There is no certificate yet (${reason}). The masters keep trying; see ${STATUS}.`;
}
