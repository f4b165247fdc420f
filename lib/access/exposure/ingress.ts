/** Finds out who may connect to the ports of a cluster's agents. */
import { Fn, Token } from "cdktf";
import { EVERYONE, type Ingress, UNKNOWN_NETWORKS } from "../../contracts/exposure";
import { ROUTER_PORTS } from "../../contracts/ports";
import { isWebPort } from "../../task/properties/published-port";
import type { Routers } from "../routes/routers";

/** A port of the agents that the program opens, apart from those of the routers. */
export interface Opening extends Ingress {
  readonly port: number;
}

/** The settings of a cluster that decide who reaches its routes. Other stacks and projects get them too. */
export interface RouteAccess {
  readonly ingress: readonly Ingress[];
  /** Its `router.routeCidrs`. */
  readonly routeCidrs?: readonly string[];
  /** A task that takes port 80 or 443 from the routers, with its construct path. */
  readonly rival?: { readonly task: string; readonly path: string; readonly port: number };
}

/** A list in which only the entries may be tokens. */
export function listed(cidrs: readonly string[]): readonly string[] {
  return Token.isUnresolved(cidrs) ? [Fn.join(",", cidrs as string[])] : cidrs;
}

/** The same networks for another stack, which must not depend on this one's values. */
export function withoutTokens(cidrs: readonly string[]): string[] {
  return [...new Set(cidrs.map((one) => (Token.isUnresolved(one) ? UNKNOWN_NETWORKS : one)))];
}

/** The clients of a port at which a task listens on the agent itself. */
export function hostPortIngress(
  port: number,
  openings: readonly Opening[],
  lacksFirewall = false,
): Ingress[] {
  if (lacksFirewall) return [{ cidrs: EVERYONE, via: "no firewall" }];
  return openings.filter((one) => one.port === port).map(({ cidrs, via, name }) => ({ cidrs, via, name }));
}

/** The clients of a port that the routers or a network load balancer in front of them admit from these networks. */
export function routerIngress(cidrs: readonly string[], routers: Routers | undefined): Ingress[] {
  const name = routers?.hasNetworkBalancer ? routers.balancerPath : undefined;
  return cidrs.length === 0 ? [] : [{ cidrs: listed(cidrs), ...(name && { via: "load balancer", name }) }];
}

/** The clients of the routes. */
export function routeAccess(
  routers: Routers,
  openings: readonly Opening[],
  lacksFirewall = false,
): RouteAccess {
  const { cidrs = [], routeCidrs, trustedProxies = [], behindCloudflare } = routers.options ?? {};
  const all: Ingress[] = [
    // An application load balancer has networks of its own.
    ...(routers.balancer?.proxies === undefined ? routerIngress(cidrs, routers) : []),
    ...ROUTER_PORTS.flatMap(({ port }) => hostPortIngress(port, openings)),
    // Without a firewall, the routers still keep out other IPv6 networks.
    ...(lacksFirewall ? [{ cidrs: ["0.0.0.0/0"], via: "no firewall" as const }] : []),
    ...(behindCloudflare || trustedProxies.length > 0
      ? [{ cidrs: EVERYONE, via: "trusted proxy" as const }]
      : []),
  ];
  const rival = routers.published.all.find(isWebPort);
  return {
    ingress: [...new Map(all.map((one) => [JSON.stringify(one), one])).values()],
    routeCidrs,
    rival: rival && { task: rival.taskName, path: rival.path, port: rival.port },
  };
}
