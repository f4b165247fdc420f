import { isDatabase } from "./ports/closed-ports";
import type { ServiceWithPorts } from "./ports/planned-ports";
import { ownProxyOf } from "./ports/summary";
import { isEverywhere } from "./proxies/recognition";
import { own } from "./reading/tree";

/** Ports of well-known programs that serve no web page: SSH, mail, DNS, databases, queues, games and debuggers. */
const NOT_WEB = new Set([
  ...[
    22, 25, 53, 389, 443, 465, 587, 993, 1025, 1433, 1883, 2181, 2222, 3306, 4222, 4317, 5005, 5044, 5432,
    5672, 6379,
  ],
  ...[7233, 7687, 8443, 9042, 9092, 9200, 9229, 9230, 9300, 11211, 25565, 26257, 27017],
  ...[1521, 2345, 2375, 2379, 5858, 5984, 6432],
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
    ({ service, isJob }) => !isJob && !isDatabase(service) && service.options.routes?.length !== 0,
  );
  const candidates = servers.flatMap(({ service: { name, keys } }) =>
    (keys.ports ?? [])
      .filter(({ target, protocol }) => protocol === "tcp" && !NOT_WEB.has(target))
      .slice(0, 10)
      .map(({ target, published, host_ip }) => {
        const merits = [
          [AIDE.test(name), -5],
          [isNeeded(name), -3],
          [host_ip === "127.0.0.1", -2],
          // The route takes port 80, which any other service would lose.
          [published === "80", isEverywhere(host_ip ?? "") ? 10 : 2],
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
