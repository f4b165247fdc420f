/** Opens the `ports` of a Compose file to the application's `portCidrs`. */
import {
  type FilePort,
  forwardings,
  FROM_FILE,
  isWebPort,
  PortProtocol,
} from "../../task/properties/published-port";
import { MOST_PORTS } from "../../task/properties/published-port-checks";
import type { PlannedService } from "../planning/plan";
import type { Tree } from "../reading/tree";
import { type Closure, closureOf, hostPortOf, type PortContext } from "./closed-ports";
import { type ProxySettings, proxySettingsOf } from "./proxy-settings";
import { hasRoutes, servedPorts, type ServiceWithProxy } from "./served-ports";

/** A port that a file publishes. */
export interface PlannedPort {
  readonly port: number;
  readonly taskPort: number;
  readonly protocol: string;
  /** None if it opens. */
  readonly closure?: Closure;
}

/** A service with the plan for its ports. */
export interface ServiceWithPorts extends ServiceWithProxy {
  /** Empty without `portCidrs`, or if `publishedPorts` replace them. */
  readonly filePorts?: readonly PlannedPort[];
}

/** Gives the services `publishedPorts` for the ports that open. */
export function withPorts(
  services: readonly PlannedService[],
  project: Tree,
  settings: Omit<PortContext, "hasRoutes" | "whyServed">,
): ServiceWithPorts[] {
  const isReached = (planned: PlannedService): boolean =>
    !planned.isJob && Boolean(planned.service.keys.ports?.length || hasRoutes(planned));
  const all = services.map((one) => ({
    ...one,
    proxy: isReached(one) ? proxySettingsOf(one.service, project) : undefined,
  }));
  const context = { ...settings, hasRoutes: services.some(hasRoutes), whyServed: servedPorts(all) };
  const taken = new Set(services.flatMap(({ service }) => forwardings(service.options)).map(keyOf));
  return all.map((planned) => {
    const { service, proxy, properties } = planned;
    if (!isReached(planned)) return planned;
    const opens = context.cidrs.length > 0 && service.options.publishedPorts === undefined;
    const filePorts = opens ? portsOf(planned, context, taken) : [];
    for (const port of filePorts) if (!port.closure) taken.add(keyOf(port));
    const publishedPorts = filePorts
      .filter(({ closure }) => closure === undefined)
      .map((port) => published(port, context, proxy));
    // Without a route, there are no requests to wait for before a stop.
    const added = publishedPorts.length > 0 && {
      publishedPorts,
      ...(!hasRoutes(planned) && { drainSec: 0 }),
    };
    return { ...planned, filePorts, properties: { ...properties, ...added } };
  });
}

function keyOf({ protocol, port }: PlannedPort): string {
  return `${protocol}/${port}`;
}

/** @param taken the `publishedPorts` of all services, and the open ports of earlier ones */
function portsOf(planned: PlannedService, context: PortContext, taken: ReadonlySet<string>): PlannedPort[] {
  const [open, closed] = [new Map<string, PlannedPort>(), new Map<string, PlannedPort>()];
  // Long ranges are mostly UDP, and must not crowd out a page.
  const tcpFirst = [...(planned.service.keys.ports ?? [])].sort((one, other) =>
    one.protocol.localeCompare(other.protocol),
  );
  for (const written of tcpFirst) {
    const { target: taskPort, protocol } = written;
    const port = { port: hostPortOf(written) || taskPort, taskPort, protocol };
    const key = keyOf(port);
    let closure = closureOf(planned, written, context);
    if (taken.has(key))
      closure ??= { reason: "another service has it", fix: "publish it at another port of the host" };
    if (open.size === MOST_PORTS)
      closure ??= { reason: `a service can publish at most ${MOST_PORTS} ports`, fix: "use a shorter range" };
    (closure === undefined ? open : closed).set(key, { ...port, closure });
  }
  // A file may list a port once for each address.
  return [...new Map([...closed, ...open]).values()];
}

function published(planned: PlannedPort, { cidrs, routers }: PortContext, proxy?: ProxySettings): FilePort {
  const { port, taskPort, protocol } = planned;
  const sites = protocol === "tcp" && isWebPort(planned) ? (proxy?.sites ?? []) : [];
  const hosts = sites.filter(({ isHttps }) => isHttps === (port === 443)).map(({ host }) => host);
  return {
    port,
    taskPort,
    cidrs: [...cidrs],
    protocol: protocol === "udp" ? PortProtocol.UDP : PortProtocol.TCP,
    // With several agents, most services are better off with a port that answers on all of them.
    keepClientAddress: isWebPort(planned) || proxy?.hasAddressRules === true || routers?.agentCount === 1,
    [FROM_FILE]: { hosts: [...new Set(hosts)] },
  };
}
