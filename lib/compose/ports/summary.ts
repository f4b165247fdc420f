/** The plan for the ports of an application, for the commands `new` and `compose`. */
import { isWebPort } from "../../task/properties/published-port";
import { ROUTER_THERE } from "./closed-ports";
import type { PlannedPort, ServiceWithPorts } from "./planned-ports";
import { hasRoutes, servedPorts, type ServicePort } from "./served-ports";

/** A port that a service publishes in its file. */
export interface ListedPort extends Omit<PlannedPort, "closure"> {
  readonly service: string;
}

/** A service that must have its ports itself, because it would not work behind the router. */
export interface OwnProxy {
  readonly service: string;
  /** Those that its settings name. */
  readonly urls: readonly string[];
  /** Whether a certificate authority must connect to it. */
  readonly needsChallenge: boolean;
  /** Whether that is only likely, because it has port 443 and its settings are not known. */
  readonly isGuess?: boolean;
}

/** The effect of `portCidrs` on a file. */
export interface PortSummary {
  readonly open: readonly ListedPort[];
  /** The reason follows "because". */
  readonly closed: readonly (ListedPort & { readonly reason: string; readonly isBound?: boolean })[];
  readonly ownProxy?: OwnProxy;
}

/** @param page the port to which a route will be added, which takes ports 80 and 443 */
export function portSummary(services: readonly ServiceWithPorts[], page?: ServicePort): PortSummary {
  const whyServed = servedPorts(services, page);
  const all = services.flatMap((planned) =>
    (planned.filePorts ?? []).flatMap(({ closure, ...port }) => {
      const [service, isTaken] = [planned.service.name, page !== undefined && isWebPort(port)];
      if (isTaken && service === page?.service && port.taskPort === page.port) return [];
      const served = port.protocol === "tcp" ? whyServed(planned, port.taskPort) : undefined;
      return {
        service,
        ...port,
        reason: closure?.reason ?? (isTaken ? ROUTER_THERE : served),
        isBound: closure?.isBound,
      };
    }),
  );
  return {
    open: all.flatMap(({ reason, service, port, taskPort, protocol }) =>
      reason ? [] : { service, port, taskPort, protocol },
    ),
    closed: all.flatMap(({ reason, ...port }) => (reason ? { ...port, reason } : [])),
    ownProxy: page ? undefined : ownProxyOf(services),
  };
}

/** The service that ends HTTPS itself, or that checks the addresses of visitors. At other ports, it counts only if port 80 is unused. */
export function ownProxyOf(services: readonly ServiceWithPorts[]): OwnProxy | undefined {
  const at = (number: number) => services.find((one) => openTcp(one).some(({ port }) => port === number));
  const plain = at(80);
  const found = at(443) ?? (plain ? [plain] : services).find(needsVisitors);
  if (found === undefined || services.some(hasRoutes)) return undefined;
  const { sites = [], needsChallenge = false, isUnread = true } = found.proxy ?? {};
  const ports = openTcp(found);
  const isGuess = !needsChallenge && isUnread && ports.some(({ port }) => port === 443);
  const secure = new Set(sites.filter(({ isHttps }) => isHttps).map(({ host }) => host));
  const urls = sites.flatMap(({ host }) => {
    const [url, usual] = secure.has(host) ? [`https://${host}`, 443] : [`http://${host}`, 80];
    if (ports.some(({ port }) => port === usual)) return url;
    return ports.filter(({ taskPort }) => taskPort === usual).map(({ port }) => `${url}:${port}`);
  });
  return {
    service: found.service.name,
    urls: [...new Set(urls)],
    needsChallenge: isGuess || (needsChallenge && ports.some(isWebPort)),
    ...(isGuess && { isGuess }),
  };
}

function needsVisitors(planned: ServiceWithPorts): boolean {
  const { hasAddressRules = false, sites = [] } = planned.proxy ?? {};
  const hasHttps = sites.some(({ isHttps }) => isHttps);
  return openTcp(planned).some(({ taskPort }) => hasAddressRules || (hasHttps && taskPort === 443));
}

function openTcp({ filePorts = [] }: ServiceWithPorts): PlannedPort[] {
  return filePorts.filter(({ protocol, closure }) => protocol === "tcp" && !closure);
}

/** A text like `80, 443/udp, 7000-7010`. */
export function portList(ports: readonly Pick<PlannedPort, "port" | "protocol">[]): string {
  const ranges: { first: number; last: number; protocol: string }[] = [];
  for (const { port, protocol } of ports) {
    const range = ranges[ranges.length - 1];
    if (range?.protocol === protocol && range.last === port - 1) range.last = port;
    else ranges.push({ first: port, last: port, protocol });
  }
  return ranges
    .map(
      ({ first, last, protocol }) =>
        `${first}${last > first ? `-${last}` : ""}${protocol === "tcp" ? "" : `/${protocol}`}`,
    )
    .join(", ");
}
