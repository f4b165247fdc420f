import { Annotations, Aspects, dependable, Fn, Lazy } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import type { Firewall } from "../firewall/firewall";
import { countForEach } from "../firewall/inbound-rules";
import { ROUTER_PORTS } from "../../../contracts/ports";
import type { Routers } from "./routers";

/**
 * Opens the ports of the routers on AWS: to their networks unless a load balancer is added, and port 80 to the masters, which ask each
 * router whether it serves a deploy's routes.
 *
 * @throws ValidationError when the routers are to share an address
 */
export function openRouters(cluster: Construct, routers: Routers, firewall: Firewall): void {
  if (routers.options === undefined) return;
  const { cidrs, sharedAddress } = routers.options;
  if (sharedAddress !== undefined) {
    throw new ValidationError(
      cluster,
      `'router.sharedAddress' must not be given on AWS, got ${JSON.stringify(sharedAddress)}; add a NetworkLoadBalancer`,
    );
  }
  const [{ port: http }] = ROUTER_PORTS;
  const fromMasters = firewall.allowFromGroup(
    "agents",
    "RoutesMasters",
    http,
    firewall.groupIds.masters,
    "masters ask the routers",
  );
  firewall.allowToGroup("masters", "RoutesAgents", http, firewall.groupIds.agents, "masters ask the routers");
  // Routers and tasks depend on the removal, so the rule is there from the first route to the last.
  routers.removal.dependsOn?.push(dependable(fromMasters));
  if (cidrs.length === 0) return;
  for (const { id, port, why } of ROUTER_PORTS) {
    // Load balancers and tasks come later. cdktf cannot resolve a lazy list of literals inside a function, so the whole argument is lazy.
    const networks = () =>
      routers.balancer === undefined ? (routers.published.find(port, "tcp")?.cidrs ?? cidrs) : [];
    const direct = Lazy.anyValue({ produce: () => Fn.toset(networks()) });
    const rule = firewall.allowFromCidrs("agents", id, port, cidrs, why);
    rule?.addOverride("for_each", direct);
    // A task's networks may be wider than those of the routes, which the routers must then limit first.
    const limits = () => routers.published.find(port, "tcp") && routers.installed.map(dependable);
    rule?.addOverride("depends_on", Lazy.anyValue({ produce: limits }));
    if (rule !== undefined) countForEach(rule, networks);
  }
  Aspects.of(cluster).add({
    visit: (node) => {
      // Masters keep their addresses.
      if (node !== cluster || routers.balancer !== undefined || routers.isOnMasters) return;
      Annotations.of(cluster).addWarning(
        "'router' has no load balancer, so your host names must point to the agents, whose addresses change when they are " +
          "replaced or stopped; for a name that stays, add a NetworkLoadBalancer",
      );
    },
  });
}
