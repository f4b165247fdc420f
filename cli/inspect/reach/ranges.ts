import { cidrContains, cidrsOverlap, parseCidr } from "../../../lib/contracts/ipv4";

/** Ranges that are not routed on the internet. */
const PRIVATE = parsed(["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"]);

/** Whether a range contains all addresses. */
export function isEverywhere(range: string): boolean {
  return /^(?:0\.0\.0\.0|::)\/0$/.test(range);
}

/** Whether a range contains private addresses only. Those of IPv6 are all public. */
export function isPrivate(range: string): boolean {
  const inner = parseCidr(range);
  return inner !== undefined && PRIVATE.some((outer) => cidrContains(outer, inner));
}

/**
 * Whether a network may contain an address of a host. If the host's ranges are not known, it may have any private address.
 *
 * A network of IPv6, or one that only Terraform knows, counts as not containing it.
 */
export function mayContain(network: string, ranges: readonly string[]): boolean {
  const outer = parseCidr(network);
  const own = ranges.length > 0 ? parsed(ranges) : PRIVATE;
  return outer !== undefined && own.some((range) => cidrsOverlap(outer, range));
}

function parsed(ranges: readonly string[]) {
  return ranges.flatMap((range) => parseCidr(range) ?? []);
}
