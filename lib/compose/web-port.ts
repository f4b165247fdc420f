import type { ComposeService } from "./planning/service";
import { dangerOf, isTool } from "./ports/known-programs";
import type { ServiceWithPorts } from "./ports/planned-ports";
import { ownProxyOf } from "./ports/summary";
import { isEverywhere } from "./proxies/recognition";
import type { Port } from "./reading/model";
import { own } from "./reading/tree";

/** Ports of well-known programs that may open, but serve no web page over HTTP: SSH, mail, DNS, games and others. */
const NOT_WEB = new Set([
  22, 25, 53, 389, 443, 465, 587, 993, 1025, 1883, 2222, 3478, 4317, 5044, 7233, 8443, 25565,
]);

const FRONT = /proxy|nginx|caddy|front|web|gateway|dashboard|(?:^|[-_])(?:ui|app|server)$/;

/** Tools beside an application, whose pages should not become its own. */
const AIDE = /admin|mail|jaeger|zipkin|prometheus|grafana|minio|worker|socket|logstash|^db$|database/;

const API = /(?:^|[-_])(?:api|backend)(?:$|[-_])/;

/** A port in a container that serves a web page. */
export interface WebPort {
  readonly service: string;
  readonly port: number;
}

/** The published ports that may be the application's web page, the likeliest first; none if the file's proxy decides. */
export function webPortsOf(services: readonly ServiceWithPorts[]): WebPort[] {
  if (services.some(({ routes }) => routes.length > 0) || ownProxyOf(services)) return [];
  const isNeeded = (name: string) =>
    services.some(({ service }) => own(service.keys.depends_on, name) !== undefined);
  const servers = services.filter(
    ({ service, isJob, isOffline }) => !isJob && !isOffline && service.options.routes?.length !== 0,
  );
  const candidates = servers.flatMap(({ service, service: { name, keys } }) =>
    (keys.ports ?? [])
      .filter((port) => mayBePage(service, port))
      .slice(0, 10)
      .map((port) => {
        const { target, published, host_ip } = port;
        const isAide = AIDE.test(name) || isTool(service, port);
        const merits = [
          [isAide, -5],
          [isNeeded(name), -3],
          [host_ip === "127.0.0.1", -2],
          // The route takes port 80, which any other service would lose.
          [published === "80", isEverywhere(host_ip ?? "") && !isAide ? 10 : 2],
          [API.test(name), -4],
          [FRONT.test(name), 2],
          [[80, 3000, 8000, 8080].includes(target), 1],
        ] as const;
        return {
          service: name,
          port: target,
          score: merits.reduce((sum, [has, points]) => sum + (has ? points : 0), 0),
        };
      }),
  );
  candidates.sort((one, other) => other.score - one.score);
  return [
    ...new Map(candidates.map(({ service, port }) => [`${service}:${port}`, { service, port }])).values(),
  ];
}

/** An application on localhost usually waits for a proxy of the host. A tool there is meant to stay private. */
function mayBePage(service: ComposeService, port: Port): boolean {
  const { target, protocol, host_ip: address = "" } = port;
  if (protocol !== "tcp" || NOT_WEB.has(target) || dangerOf(service, port)) return false;
  return isEverywhere(address) || !isTool(service, port);
}
