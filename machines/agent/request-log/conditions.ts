import { environmentOf } from "../../../lib/contracts/environment-format";
import { bitsOf } from "../../../lib/contracts/networks";
import type { Query } from "../../protocol/request-log";
import type { Line } from "./line";

/** Whether a line meets the conditions of a query. */
export function testOf(query: Query): (line: Line) => boolean {
  const { services, scope, statuses, path, leastMs, id } = query;
  const [since, until] = [query.since, query.until].map((ms) =>
    ms === undefined ? ms : new Date(ms).toISOString(),
  );
  const network = query.client && bitsOf(query.client);
  const isInScope = remembering((service) => !scope || environmentOf(scope.names, service) === scope.chosen);
  const isInNetwork = remembering((client) => bitsOf(client)?.startsWith(network ?? "") === true);
  return (line) =>
    (since === undefined || line.get("time") >= since) &&
    (until === undefined || line.get("time") < until) &&
    (path === undefined || line.get("path").startsWith(path)) &&
    (leastMs === undefined || Number(line.get("ms")) >= leastMs) &&
    (id === undefined || line.get("id") === id) &&
    (statuses === undefined || statuses.some((digits) => line.get("status").startsWith(digits))) &&
    (services === undefined || services.includes(line.get("service"))) &&
    (scope === undefined || isInScope(line.get("service"))) &&
    (network === undefined || isInNetwork(line.get("client")));
}

function remembering(test: (text: string) => boolean): (text: string) => boolean {
  const known = new Map<string, boolean>();
  return (text) => {
    let result = known.get(text);
    // A copy, or it would keep its whole file in memory.
    if (result === undefined) known.set(Buffer.from(text).toString(), (result = test(text)));
    return result;
  };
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
