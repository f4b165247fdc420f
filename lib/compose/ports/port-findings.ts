/** Reports the ports that stay closed, and the risks of a proxy that runs as a service. */
import { Token } from "cdktf";
import { knownMounts } from "../planning/image-volumes";
import { imageWithFiles } from "../proxies/built-proxy";
import { hostPortOf, type PortContext } from "./closed-ports";
import type { ServiceWithPorts } from "./planned-ports";
import { ownProxyOf, portList } from "./summary";
import { networksOf } from "../planning/network";
import type { ComposeService } from "../planning/service";
import type { Tree } from "../reading/tree";
import { proxySettingsOf } from "./proxy-settings";

const GO_DIRECT =
  "to give it the ports of the file, remove the application's routes and set its property portCidrs";

/** For a proxy that orders certificates, and is not open to everyone. */
const CHALLENGE_ADVICE =
  "Let's Encrypt cannot reach the proxy while portCidrs keeps others out, so it gets and renews no certificate; " +
  'set portCidrs to ["0.0.0.0/0"], or see docs/reference/compose-ports.md for ways to stay private';

/** @param context has the application's `portCidrs` */
export function reportPorts(
  services: readonly ServiceWithPorts[],
  { cidrs, routers }: Pick<PortContext, "cidrs" | "routers">,
): void {
  const ownProxy = ownProxyOf(services);
  for (const planned of services) {
    reportClosed(planned);
    // With routes from labels, it is behind a proxy under Docker too.
    if (planned.service.options.routes?.length)
      warnOfRouter(planned, isPublic(planned, routers?.options?.cidrs));
    if (ownProxy?.service === planned.service.name && ownProxy.needsChallenge)
      warnOfCertificates(planned, cidrs, ownProxy.isGuess);
  }
}

function reportClosed({ service, filePorts = [] }: ServiceWithPorts): void {
  const fixes = new Map(
    filePorts.flatMap(({ closure }) => (closure ? [[closure.reason, closure.fix] as const] : [])),
  );
  for (const [reason, fix] of fixes) {
    const ports = filePorts.filter(({ closure }) => closure?.reason === reason);
    const text = `${ports.length > 1 ? "each of" : "port"} ${portList(ports)} stays closed, because ${reason}`;
    service.report(fix ? "warning" : "decided", ["ports"], fix ? `${text}; ${fix}` : text);
  }
}

/** Warns if a route changes the meaning of a proxy's settings, and refuses one that opens what the proxy keeps private. */
export function warnOfRouter({ service, proxy }: ServiceWithPorts, isOpen = false): void {
  const endsHttps =
    service.keys.ports?.some((port) => hostPortOf(port) === 443) ||
    proxy?.sites.some(({ isHttps }) => isHttps);
  const { build } = service.keys;
  const isUnread = proxy !== undefined && build !== undefined && imageWithFiles(build) === undefined;
  if (!endsHttps && !proxy?.hasAddressRules && !isUnread) return;
  const loop = ". It also gets only HTTP, so a redirect to HTTPS never ends";
  service.report(
    isOpen && proxy?.admitsRouter ? "refused" : "warning",
    ["ports"],
    "behind the cluster's router, it sees the router's private address instead of the visitor's, so a rule that admits only " +
      `private addresses admits everyone${endsHttps ? loop : ""}; ${GO_DIRECT}, or move such rules to the route's cidrs`,
  );
}

function warnOfCertificates(
  { service, proxy, mounts, imageVolumes }: ServiceWithPorts,
  cidrs: readonly string[],
  isGuess = false,
): void {
  const advice = `${isGuess ? "if it orders its own certificate, " : ""}${CHALLENGE_ADVICE}`;
  if (!mayAdmitAll(cidrs)) service.report("warning", ["ports"], advice, "challenge");
  if (proxy?.program !== "caddy" || isGuess) return;
  const folder = `${service.keys.environment?.XDG_DATA_HOME ?? "/data"}/caddy/`;
  const mounted = [...mounts, ...knownMounts(imageVolumes), ...(service.options.volumes ?? [])];
  if (!mounted.some(({ path }) => folder.startsWith(`${path}/`)))
    service.warn(
      ["volumes"],
      "without a volume, Caddy orders its certificates again after each restart, and Let's Encrypt issues only 5 a week; mount one at /data",
    );
}

/** Whether everyone may be able to use one of a service's own routes. */
function isPublic({ service }: ServiceWithPorts, routerCidrs?: readonly string[]): boolean {
  const served = (service.options.routes ?? []).filter(({ redirectTo }) => redirectTo === undefined);
  return mayAdmitAll(routerCidrs) && served.some(({ cidrs }) => mayAdmitAll(cidrs));
}

function mayAdmitAll(cidrs?: readonly string[]): boolean {
  return cidrs?.some((cidr) => cidr === "0.0.0.0/0" || Token.isUnresolved(cidr)) ?? true;
}

const MOST_NAMED = 8;

/** Refuses `network_mode: host`, and names all edits with which the service works without it. */
export function refuseHostNetwork(services: readonly ComposeService[], project: Tree): void {
  for (const service of services.filter(isOnHost)) {
    const others = services.filter((one) => one !== service);
    const peers = others.filter((one) => replacementsFor(one).length > 0);
    const replacements = [...new Set(peers.flatMap(replacementsFor))];
    const networks = [
      ...new Set(peers.map(networksOf).map((all) => (all.includes("default") ? "default" : all[0]))),
    ];
    const fixes = [
      "remove it",
      proxySettingsOf(service, project)
        ? 'add ports: ["80:80", "443:443"]'
        : "list the ports at which it listens under ports",
      ...(networks.some((name) => name !== "default") ? [`add networks: [${networks.join(", ")}]`] : []),
    ];
    const named =
      replacements.slice(0, MOST_NAMED).join(", ") + (replacements.length > MOST_NAMED ? " and so on" : "");
    const rename =
      named && `. In its command, variables and settings, replace ${named} (the same for 127.0.0.1)`;
    service.refuse(["network_mode"], `a task has a network of its own; ${fixes.join(", and ")}${rename}`);
  }
}

function isOnHost({ keys }: ComposeService): boolean {
  return keys.network_mode === "host";
}

/** The addresses at which the host reaches a service, each with the one for other services. */
function replacementsFor(service: ComposeService): string[] {
  const { name, keys } = service;
  if (isOnHost(service)) return [`localhost with ${name} for the ports of that service`];
  return (keys.ports ?? [])
    .slice(0, MOST_NAMED)
    .filter((port) => hostPortOf(port) > 0)
    .map((port) => `localhost:${hostPortOf(port)} with ${name}:${port.target}`);
}
