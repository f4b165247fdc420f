/** The plan for the ports of an application, for the commands `new` and `compose`. */
import { isWebPort } from "../../mesos/workloads/task-properties/published-port";
import type { PlannedPort, ServiceWithPorts } from "./planned-ports";

/** A port that a service publishes in its file. */
export interface ListedPort extends Omit<PlannedPort, "closure"> {
  readonly service: string;
}

/** A service that must have ports 80 and 443 itself, because it would not work behind the router. */
export interface OwnProxy {
  readonly service: string;
  /** Those that its settings name. */
  readonly urls: readonly string[];
  /** Whether a certificate authority must connect to it. */
  readonly needsChallenge: boolean;
}

/** The effect of `portCidrs` on a file. */
export interface PortSummary {
  readonly open: readonly ListedPort[];
  /** The reason follows "because". */
  readonly closed: readonly (ListedPort & { readonly reason: string })[];
  readonly ownProxy?: OwnProxy;
}

/** For a proxy that orders certificates, and is not open to everyone. */
export const CHALLENGE_ADVICE =
  "Let's Encrypt cannot reach the proxy while portCidrs keeps others out, so it gets and renews no certificate; " +
  'set portCidrs to ["0.0.0.0/0"], or see docs/reference/compose-ports.md for ways to stay private';

/** @param getsRoute whether a route will be added, which takes ports 80 and 443 */
export function portSummary(services: readonly ServiceWithPorts[], getsRoute = false): PortSummary {
  const all = services
    .flatMap(({ service, filePorts = [] }) => filePorts.map((port) => ({ service: service.name, ...port })))
    .filter((port) => !getsRoute || !isWebPort(port));
  return {
    open: all.flatMap(({ closure, ...port }) => (closure ? [] : port)),
    closed: all.flatMap(({ closure, ...port }) => (closure ? { ...port, reason: closure.reason } : [])),
    ownProxy: getsRoute ? undefined : ownProxyOf(services),
  };
}

/** The service that ends HTTPS itself, or that judges the visitors of port 80 by their addresses. */
export function ownProxyOf(services: readonly ServiceWithPorts[]): OwnProxy | undefined {
  const found =
    services.find((one) => opens(one, 443)) ??
    services.find((one) => opens(one, 80) && one.proxy?.hasAddressRules);
  if (found === undefined) return undefined;
  const { sites = [], needsChallenge = false } = found.proxy ?? {};
  const secure = new Set(sites.filter(({ isHttps }) => isHttps).map(({ host }) => host));
  const urls = sites.map(({ host }) => `${secure.has(host) ? "https" : "http"}://${host}`);
  return { service: found.service.name, urls: [...new Set(urls)], needsChallenge };
}

function opens({ filePorts = [] }: ServiceWithPorts, number: number): boolean {
  return filePorts.some(({ port, protocol, closure }) => port === number && protocol === "tcp" && !closure);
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
