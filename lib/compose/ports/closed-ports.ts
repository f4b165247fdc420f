/** The reasons why a port that a Compose file publishes stays closed. */
import type { Routers } from "../../access/routes/routers";
import { DNS_PORT } from "../../contracts/ports";
import { isWebPort } from "../../task/properties/published-port";
import { purposeOf } from "../../task/properties/published-port-checks";
import { isLoopback } from "../planning/local-urls";
import type { PlannedService } from "../planning/plan";
import { isEverywhere } from "../proxies/recognition";
import type { Port } from "../reading/model";
import { dangerOf, isTool } from "./known-programs";

/** The facts beside a service that decide on its ports. */
export interface PortContext {
  readonly cidrs: readonly string[];
  /** Whether any service of the application has a route. */
  readonly hasRoutes: boolean;
  /** The reason why visitors should reach a TCP port of a service by another way, if there is one. */
  readonly whyServed: (planned: PlannedService, port: number) => string | undefined;
  readonly isOnAws: boolean;
  readonly routers?: Routers;
  /** The application's environment, if that shares its cluster with production. */
  readonly guest?: string;
}

/** Why a port stays closed. */
export interface Closure {
  /** Follows "because". */
  readonly reason: string;
  /** Given if the user probably wants the port open. */
  readonly fix?: string;
  /** Whether the file binds it to one address. The command `new` warns if its route opens such a port. */
  readonly isBound?: boolean;
}

/** The reason for ports 80 and 443 beside routes. */
export const ROUTER_THERE = "the cluster's router serves the routes there";

const EVERYONE = "0.0.0.0/0";

/** The port of the host; 0 if Docker would choose one. Of a range, Docker takes the first that is free. */
export function hostPortOf({ published = "0" }: Port): number {
  return Number.parseInt(published, 10) || 0;
}

/** Why a port stays closed; undefined if it opens. */
export function closureOf(planned: PlannedService, port: Port, context: PortContext): Closure | undefined {
  const { target, protocol, host_ip: address = "" } = port;
  if (planned.isOffline) return { reason: "all networks of the service are internal" };
  if (isLoopback(address)) return { reason: "the file publishes it only on localhost", isBound: true };
  const danger = dangerOf(planned.service, port);
  if (danger !== undefined) return { reason: danger };
  if (!isEverywhere(address)) return { reason: "the file publishes it on one address only", isBound: true };
  if (hostPortOf(port) === 0) return { reason: "the file gives it no fixed port of the host" };
  if (protocol !== "tcp" && protocol !== "udp") return { reason: "only TCP and UDP can be published" };
  const taken = takenBy(hostPortOf(port), protocol, context);
  if (taken !== undefined) return taken;
  const served = protocol === "tcp" ? context.whyServed(planned, target) : undefined;
  if (served !== undefined) return { reason: served };
  if (context.guest !== undefined)
    return {
      reason: `${context.guest} shares its cluster, whose ports are production's`,
      fix: "reach it by a route, or with the command connect",
    };
  if (!context.cidrs.includes(EVERYONE) || !isTool(planned.service, port)) return undefined;
  return {
    reason: "it is for administrators, and portCidrs admits everyone",
    fix: "publish it on 127.0.0.1 and use the command connect, or give the service publishedPorts",
  };
}

function takenBy(port: number, protocol: string, context: PortContext): Closure | undefined {
  if (isWebPort({ port })) return context.hasRoutes ? { reason: ROUTER_THERE } : undefined;
  if (port === DNS_PORT && context.isOnAws)
    return {
      reason: "the agents have a name server there",
      fix: "add a NetworkLoadBalancer, and give the service publishedPorts",
    };
  const purpose = purposeOf(port, protocol) ?? context.routers?.published.purposeOf(port, protocol);
  if (purpose === undefined) return undefined;
  return { reason: `the machines use it (${purpose})`, fix: "publish it at another port of the host" };
}
