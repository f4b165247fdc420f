/** Maintenance follows the routes and published ports of its service, because a deploy may give them to a service of another name. */
import { entrancesOf, extended, servicesOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { Host } from "../../runtime/system/ports";
import { parseRouting, readRouting, routesFile } from "../routes/service-routes";

/**
 * A maintenance with the entrances that its services have now.
 *
 * @param line the routes that a service is about to get
 */
export function followed(host: Host, rule: TrafficRule, line?: string): TrafficRule {
  const entrancesOfService = (name: string) => entrancesOf(readRouting(host, routesFile(host, name)));
  const known = extended(rule, { entrances: servicesOf(rule).flatMap(entrancesOfService) });
  if (line === undefined) return known;
  const [name, entrances] = [line.split(" ", 1)[0] as string, entrancesOf(parseRouting(line))];
  if (servicesOf(rule).includes(name)) return extended(known, { entrances });
  // A service that has visitors already keeps serving them, and only what it takes stays closed.
  const isSuccessor =
    entrancesOfService(name).length === 0 && entrances.some((one) => known.entrances?.includes(one));
  return isSuccessor ? extended(known, { entrances, successors: [name] }) : known;
}
