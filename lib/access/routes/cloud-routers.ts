import { dependable, Fn, Lazy } from "cdktf";
import type { Construct } from "constructs";
import type { Firewall } from "../firewall/firewall";
import { countForEach } from "../firewall/inbound-rules";
import { DNS_PORT, ROUTER_PORTS } from "../../contracts/ports";
import { byFamily } from "../../network/ipv6";
import type { Routers } from "./routers";
import { isWebPort } from "../../task/properties/published-port";
import { warnAtSynth } from "../../private/synth-output";
import { invalid } from "../../private/value-checks";

/**
 * Opens the ports of the routers on AWS: to their IPv4 networks unless a load balancer is added, and port 80 to the masters, which ask each
 * router whether it serves a deploy's routes.
 *
 * @throws ValidationError when the routers are to share an address
 */
export function openRouters(cluster: Construct, routers: Routers, firewall: Firewall): void {
  if (routers.options === undefined) return;
  const { sharedAddress } = routers.options;
  const cidrs = byFamily(routers.options.cidrs).ipv4;
  if (sharedAddress !== undefined) {
    const fix = "add a NetworkLoadBalancer";
    throw invalid(cluster, "router.sharedAddress", "not be given on AWS", sharedAddress, fix);
  }
  const [{ port: http }] = ROUTER_PORTS;
  const [{ masters, agents }, why] = [firewall.groupIds, "masters ask the routers"];
  const fromMasters = firewall.allowFromGroup("agents", "RoutesMasters", http, masters, why);
  firewall.allowToGroup("masters", "RoutesAgents", http, agents, why);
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
  warnAtSynth(cluster, () => {
    // Masters keep their addresses.
    if (routers.balancer !== undefined || routers.isOnMasters) return [];
    return [
      "'router' has no load balancer, so your host names must point to the agents, whose addresses change when they are " +
        "replaced or stopped; for a name that stays, add a NetworkLoadBalancer",
    ];
  });
}

/**
 * Opens the published ports of the agents on AWS to their networks, unless a network load balancer is added.
 *
 * Port 53 needs that balancer, which sends it to another port. On the agents it would be open to their name server wherever no router forwards it:
 * during a boot, and in groups that AWS scales.
 */
export function openPublishedPorts(cluster: Construct, routers: Routers, firewall: Firewall): void {
  routers.published.each(({ id, port, protocol, cidrs, why }) => {
    if (port === DNS_PORT) return;
    // AWS refuses a second rule for the same port and network, so that of the routers takes these networks.
    const hasRule = byFamily(routers.options?.cidrs ?? []).ipv4.length > 0;
    if (protocol === "tcp" && isWebPort({ port }) && hasRule) return;
    const networks = () => (routers.hasNetworkBalancer ? [] : cidrs);
    const rule = firewall.allowFromCidrs("agents", id, port, cidrs, why, protocol);
    rule?.addOverride("for_each", Lazy.anyValue({ produce: () => Fn.toset(networks()) }));
    if (rule !== undefined) countForEach(rule, networks);
  });
  warnAtSynth(cluster, () => {
    // Masters keep their addresses.
    if (routers.published.all.length === 0 || routers.hasNetworkBalancer || routers.isOnMasters) return [];
    return [
      "without a NetworkLoadBalancer, clients reach 'publishedPorts' only at the addresses of the agents, which change when they " +
        "are replaced or stopped",
    ];
  });
  cluster.node.addValidation({
    validate: () => {
      const dns = routers.published.all.find(({ port }) => port === DNS_PORT);
      if (dns === undefined || routers.hasNetworkBalancer) return [];
      return [
        `${dns.path}: 'publishedPorts.port' must not be 53 on AWS without a NetworkLoadBalancer, because the agents have a name server ` +
          "there; add one, or publish another port",
      ];
    },
  });
}
