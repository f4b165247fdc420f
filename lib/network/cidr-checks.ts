import { Token } from "cdktf";
import type { Construct } from "constructs";
import { validateKind } from "../private/property-kinds";
import { parseNetwork } from "../contracts/ipv4";
import { byFamily, isIpv6Cidr } from "./ipv6";
import { invalid, validateCount, validateKnownList } from "../private/value-checks";

const MOST_NETWORKS = 1000;

/**
 * Refuses texts that are not networks. If the list is a token (a Terraform variable), the variable's own
 * validation checks it.
 */
export function validateCidrs(
  scope: Construct,
  property: string,
  cidrs: string[],
  { allowsIpv6 = false } = {},
): void {
  if (Token.isUnresolved(cidrs)) return;
  const { ipv4, ipv6 } = byFamily(cidrs);
  for (const cidr of ipv4) {
    if (!Token.isUnresolved(cidr) && parseNetwork(cidr) === undefined) {
      throw invalid(scope, property, 'hold networks like "203.0.113.7/32"', cidr);
    }
  }
  for (const cidr of ipv6) {
    if (!allowsIpv6) {
      const fix = "remove it, as only routes serve IPv6";
      throw invalid(scope, property, 'hold networks like "203.0.113.7/32"', cidr, fix);
    }
    if (!isIpv6Cidr(cidr)) {
      const fix = "for one address, end it with /128";
      throw invalid(scope, property, 'hold networks like "2001:db8:1::/48"', cidr, fix);
    }
  }
}

/** Checks a list of networks that goes into the configuration of the routers. Its entries may be tokens. */
export function validateNetworks(
  scope: Construct,
  property: string,
  cidrs: string[] | undefined,
  { allowsIpv6 = false } = {},
): void {
  validateKind(scope, property, cidrs, { kind: "texts" });
  if (cidrs === undefined) return;
  validateKnownList(scope, property, cidrs);
  validateCount(scope, property, cidrs, MOST_NETWORKS);
  validateCidrs(scope, property, cidrs, { allowsIpv6 });
}

/** Checks the networks that may use a route, if any are given. An empty list would admit nobody. */
export function validateRouteNetworks(scope: Construct, property: string, cidrs: string[] | undefined): void {
  validateNetworks(scope, property, cidrs, { allowsIpv6: true });
  if (cidrs?.length === 0) throw invalid(scope, property, "hold a network", [], "leave it out to accept all");
}
