/** The ways to a service that a block or maintenance leaves open, by what is deployed. */
import type { Declaration } from "../../../machines/protocol/declaration-format";
import { ROUTER_PORTS } from "../../../lib/contracts/ports";
import { portKey } from "../../../lib/contracts/router";

/** No router sees their traffic. */
export function hostPortGaps(services: readonly Declaration[]): string[] {
  return services.flatMap(({ name, spec }) =>
    (spec?.hostPorts ?? []).map(
      (port) =>
        `host port ${port} of ${name}, and any load balancer that goes straight to it; use a route or a published port instead`,
    ),
  );
}

/**
 * The kernel forwards a published port, and reads no `X-Forwarded-For`.
 *
 * @param proxied as in `KnownRules`
 */
export function hiddenClientGaps(services: readonly Declaration[], proxied: readonly number[]): string[] {
  return services.flatMap(({ name, routes }) => {
    const ports = routes?.ports?.filter(({ protocol, port }) => protocol === "tcp" && proxied.includes(port));
    return ports?.length
      ? `clients that come through a proxy or a load balancer to ${ports.map(portKey).join(", ")} of ${name}, because the routers ` +
          "see only its address; block them there"
      : [];
  });
}

/**
 * A service on port 80 or 443 is likely a proxy too, even if the synth could not read its settings.
 *
 * @param open the other services of the applications of those in maintenance
 */
export function ownProxyGaps(open: readonly Declaration[], closed: readonly string[]): string[] {
  const hasWebPort = ({ routes }: Declaration): boolean =>
    routes?.ports?.some((one) => ROUTER_PORTS.some(({ port }) => port === one.port)) === true;
  return open
    .filter((one) => hasWebPort(one) || one.routes?.upstreams?.some((name) => closed.includes(name)))
    .map(({ name }) => `requests that the proxy ${name} passes on; put it in maintenance too`);
}
