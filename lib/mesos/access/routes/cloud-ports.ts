import { Annotations, Aspects, Fn, Lazy } from "cdktf";
import type { Construct } from "constructs";
import type { Firewall } from "../firewall/firewall";
import { countForEach } from "../firewall/inbound-rules";
import { DNS_PORT } from "../../../contracts/ports";
import { isWebPort } from "../../workloads/task-properties/published-port";
import type { Routers } from "./routers";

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
    if (protocol === "tcp" && isWebPort({ port }) && routers.options?.cidrs.length) return;
    const networks = () => (routers.hasNetworkBalancer ? [] : cidrs);
    const rule = firewall.allowFromCidrs("agents", id, port, cidrs, why, protocol);
    rule?.addOverride("for_each", Lazy.anyValue({ produce: () => Fn.toset(networks()) }));
    if (rule !== undefined) countForEach(rule, networks);
  });
  Aspects.of(cluster).add({
    visit: (node) => {
      if (node !== cluster || routers.published.all.length === 0 || routers.hasNetworkBalancer) return;
      // Masters keep their addresses.
      if (routers.isOnMasters) return;
      Annotations.of(cluster).addWarning(
        "without a NetworkLoadBalancer, clients reach 'publishedPorts' only at the addresses of the agents, which change when they " +
          "are replaced or stopped",
      );
    },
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
