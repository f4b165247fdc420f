import type { ComposeService } from "./planning/service";
import { dangerOf, isCollector, isTool } from "./ports/known-programs";
import type { ServiceWithPorts } from "./ports/planned-ports";
import type { ServicePort } from "./ports/served-ports";
import { ownProxyOf } from "./ports/summary";
import { isEverywhere } from "./proxies/recognition";
import type { Port } from "./reading/model";
import { own } from "./reading/tree";

/** Ports of well-known programs that may open, but serve no web page over HTTP: SSH, mail, DNS, games and others. */
const NOT_WEB = new Set([
  22, 25, 53, 389, 443, 465, 514, 587, 993, 1025, 1883, 2222, 3478, 4317, 4318, 5044, 6514, 7233, 8443, 25565,
]);

const USUAL = [80, 3000, 8000, 8080];

const FRONT = /proxy|nginx|caddy|front|web|gateway|dashboard|(?:^|[-_])(?:ui|app|server)$/;

/** Tools beside an application, whose pages should not become its own. */
const AIDE = /admin|mail|jaeger|zipkin|prometheus|grafana|minio|worker|socket|^db$|database/;

const API = /(?:^|[-_])(?:api|backend)(?:$|[-_])/;

/** A port in a container that serves a web page. */
export type WebPort = ServicePort;

/** The ports that may be the application's web page. */
export interface Pages {
  /** The likeliest first. */
  readonly candidates: readonly WebPort[];
  /** The first of them, if no other one comes close, and a route would open it to nobody whom the file keeps out. */
  readonly guess?: WebPort;
}

/** The points by which a guess must lead. A usual port alone is not enough. */
const LEAD = 2;

/**
 * Looks for the web page among the published ports. There is none if the file's proxy decides.
 *
 * @param isPublic whether everyone may open the page
 */
export function pagesIn(services: readonly ServiceWithPorts[], isPublic: boolean): Pages {
  if (services.some(({ routes }) => routes.length > 0) || ownProxyOf(services)) return { candidates: [] };
  const isNeeded = (name: string) =>
    services.some(({ service }) => own(service.keys.depends_on, name) !== undefined);
  const servers = services.filter(
    ({ service, isJob, isOffline }) => !isJob && !isOffline && service.options.routes?.length !== 0,
  );
  const scored = servers.flatMap((planned) =>
    (planned.service.keys.ports ?? [])
      .filter((port) => mayBePage(planned.service, port))
      .slice(0, 10)
      .map((port) => ({
        page: { service: planned.service.name, port: port.target },
        score: scoreOf(planned.service, port, isNeeded(planned.service.name)),
        mayGuess: mayGuess(planned.service, port, isPublic),
      })),
  );
  scored.sort((one, other) => other.score - one.score);
  const ranked = scored.filter(
    ({ page }, index) =>
      index === scored.findIndex((one) => one.page.service === page.service && one.page.port === page.port),
  );
  const [first, second] = ranked;
  const isSure =
    first?.mayGuess && (second === undefined || (first.score >= 0 && first.score - second.score >= LEAD));
  return { candidates: ranked.map(({ page }) => page), guess: isSure ? first.page : undefined };
}

function scoreOf(service: ComposeService, port: Port, isNeeded: boolean): number {
  const { name } = service;
  const { target, published, host_ip: address = "" } = port;
  const isAide = AIDE.test(name) || isCollector(service) || isTool(service, port);
  const merits = [
    [isAide, -5],
    [isCollector(service), -2],
    [isNeeded, -3],
    [!isEverywhere(address), -2],
    // The route takes port 80, which any other service would lose.
    [published === "80", isEverywhere(address) && !isAide ? 10 : 2],
    [API.test(name), -4],
    [FRONT.test(name), 2],
    [USUAL.includes(target), 1],
    [isAlsoUdp(service, port), -3],
  ] as const;
  return merits.reduce((sum, [has, points]) => sum + (has ? points : 0), 0);
}

/** A port of localhost stays closed, and so does that of an admin tool if the project is public. */
function mayGuess(service: ComposeService, port: Port, isPublic: boolean): boolean {
  if (!isEverywhere(port.host_ip ?? "") || isAlsoUdp(service, port) || isCollector(service)) return false;
  return !isPublic || !isTool(service, port);
}

/** Syslog, DNS and games use both protocols. */
function isAlsoUdp({ keys: { ports = [] } }: ComposeService, { target }: Port): boolean {
  return !USUAL.includes(target) && ports.some((one) => one.target === target && one.protocol === "udp");
}

/** An application on localhost usually waits for a proxy of the host. A tool there is meant to stay private. */
function mayBePage(service: ComposeService, port: Port): boolean {
  const { target, protocol, host_ip: address = "" } = port;
  if (protocol !== "tcp" || NOT_WEB.has(target) || dangerOf(service, port)) return false;
  return isEverywhere(address) || !isTool(service, port);
}
