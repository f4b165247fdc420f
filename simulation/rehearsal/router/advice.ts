import { readFileSync } from "node:fs";
import { join } from "node:path";
import { attempt } from "../../../lib/contracts/attempt";
import { routeKey } from "../../../lib/contracts/router";
import { parseRoutes } from "./routes";

/** The answer of a route with `RouteProtocol.HTTP2`. */
export const NO_HTTP2 = "The rehearsal's router speaks no HTTP/2 or gRPC";

/** Lines that name the routes and networks which the router of a real agent would serve, but this one does not. */
export function routerAdvice(root: string): string[] {
  const read = (file: string) => attempt(() => readFileSync(join(root, file), "utf8"));
  const routes = parseRoutes(read("run/mesos-router/private/applied") ?? "")
    .filter(({ protocol }) => protocol === "http2")
    .map(({ host, path }) => routeKey({ host: host ?? undefined, path }));
  const { ipv6Cidrs = [] } = JSON.parse(read("etc/cdktf-mesos/router/settings.json") ?? "{}") as {
    ipv6Cidrs?: string[];
  };
  const networks = ipv6Cidrs.filter((one) => one.includes(":"));
  return [
    ...(routes.length > 0 ? [`${NO_HTTP2}, so it does not serve ${routes.join(", ")}.`] : []),
    ...(networks.length > 0
      ? [
          `The rehearsal's router listens only on IPv4, so it does not test ${networks.join(", ")} of router.cidrs.`,
        ]
      : []),
  ];
}
