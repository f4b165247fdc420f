import { Fn, Lazy } from "cdktf";
import type { Construct } from "constructs";
import { ROUTER_PORTS } from "../../contracts/ports";
import type { INetwork } from "../../network/i-network";
import { byFamily } from "../../network/ipv6";
import { Network } from "../../network/network";
import type { Firewall } from "../firewall/firewall";
import { countForEach } from "../firewall/inbound-rules";
import type { Routers } from "./routers";

/** The place of a cluster's agents. */
export interface AgentPlace {
  readonly network: INetwork;
  /** Whether they have IPv6 addresses. */
  readonly hasIpv6: boolean;
}

/**
 * Opens the ports of the routers on AWS to the IPv6 networks of `router.cidrs`, unless a load balancer is added. Refuses at synth those
 * clusters that such visitors cannot reach with their own address.
 */
export function openRoutersToIpv6(
  cluster: Construct,
  routers: Routers,
  firewall: Firewall,
  place: AgentPlace,
): void {
  const { ipv6 } = byFamily(routers.options?.cidrs ?? []);
  if (ipv6.length === 0) return;
  cluster.node.addValidation({
    validate: () => {
      const why = ipv6Blocker(routers, place);
      if (why === undefined) return [];
      return [
        `${cluster.node.path}: 'router.cidrs' must have no IPv6 network ${why}, got ${JSON.stringify(ipv6)}; remove it, or serve IPv6 ` +
          "through a LoadBalancer, with that network in its 'cidrs' too",
      ];
    },
  });
  if (!place.hasIpv6) return;
  firewall.allowDownloadsOverIpv6("agents");
  for (const { id, port, why } of ROUTER_PORTS) {
    const networks = () => (routers.balancer === undefined ? ipv6 : []);
    const rule = firewall.allowFromCidrs("agents", `${id}Ipv6`, port, ipv6, why);
    rule?.addOverride("for_each", Lazy.anyValue({ produce: () => Fn.toset(networks()) }));
    if (rule !== undefined) countForEach(rule, networks);
  }
}

/**
 * A network load balancer keeps a visitor's address only for targets of the same family, and a listener has one group of targets.
 *
 * @see https://docs.aws.amazon.com/whitepapers/latest/ipv6-on-aws/scaling-the-dual-stack-network-design-in-aws.html
 */
function ipv6Blocker(routers: Routers, { network, hasIpv6 }: AgentPlace): string | undefined {
  if (routers.hasNetworkBalancer)
    return "behind a NetworkLoadBalancer, which hides the addresses of IPv6 visitors from limits, blocks and the log";
  if (hasIpv6 || routers.balancer !== undefined) return undefined;
  return network instanceof Network ? "while the agents have no public addresses" : "in an existing VPC";
}
