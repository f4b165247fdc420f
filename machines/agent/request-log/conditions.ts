import { environmentOf } from "../../../lib/contracts/environment-format";
import { bitsOf } from "../../../lib/contracts/networks";
import type { LoggedRequest, Query } from "../../../lib/contracts/request-log";

const isoOf = (ms: number): string => new Date(ms).toISOString();

/** Whether a request meets the conditions of a query. */
export function testOf(query: Query): (request: LoggedRequest) => boolean {
  const { services, scope, statuses, path = "", leastMs = 0, id } = query;
  const [since, until] = [isoOf(query.since ?? 0), query.until === undefined ? "~" : isoOf(query.until)];
  const network = query.client && bitsOf(query.client);
  return (request) =>
    request.time >= since &&
    request.time < until &&
    request.path.startsWith(path) &&
    Number(request.ms) >= leastMs &&
    (id === undefined || request.id === id) &&
    (statuses === undefined || statuses.some((digits) => request.status.startsWith(digits))) &&
    (services === undefined || services.includes(request.service)) &&
    (scope === undefined || environmentOf(scope.names, request.service) === scope.chosen) &&
    (!network || bitsOf(request.client)?.startsWith(network) === true);
}

/**
 * Patterns for `grep`, of which each line that meets the conditions has at least one. There are none if every line may. They are for the
 * condition that is likely to leave the fewest lines.
 */
export function patternsOf({ id, client, statuses, leastMs, path, services }: Query): string[] {
  if (id !== undefined) return [`id=${literal(id)}`];
  if (client !== undefined && !client.includes(":")) {
    const [address = "", length = "32"] = client.split("/");
    return [`client=${literal(address.split(".", Math.floor(Number(length) / 8)).join("."))}`];
  }
  if (statuses !== undefined) return statuses.map((digits) => `status=${digits}`);
  if (leastMs !== undefined) return [`ms=[0-9]{${String(leastMs).length}}`];
  if (path !== undefined) return [`path=${literal(path)}`];
  if (client !== undefined) return ["client=[0-9a-f]*:"];
  return services?.map((name) => `service=${literal(name)} `) ?? [];
}

const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
