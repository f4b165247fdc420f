/** The lines of HAProxy's configuration that find a request's client, and compare it with networks. */
import { admittedBy, EVERYONE } from "../../../lib/contracts/exposure";
import { bitsOf, networkText } from "../../../lib/contracts/networks";
import { MOST_PROXIES } from "../../../lib/contracts/router";
import type { RouterSettings } from "../../runtime/router/routes";

/** The settings that say who may connect, and whose word counts. */
export type ClientSettings = Pick<
  RouterSettings,
  "trustedProxies" | "edgeProxies" | "ipv4Cidrs" | "ipv6Cidrs"
>;

/** A line has at most 64 words. */
const VALUES_PER_LINE = 50;

/** The bits of `::ffff:0:0/96`, where HAProxy looks for an IPv4 address among IPv6 networks. */
const MAPPED = `6${"0".repeat(80)}${"1".repeat(16)}`;

/** Behind Traefik or nginx-proxy, a visitor cannot send these headers, so applications believe them. */
const DROP_CLAIMS =
  "  http-request del-header '^x-(original-uri|forwarded-(ssl|prefix|server|uri|method|tls-client-cert(-info)?))$' -m reg";

export function* acl(nameAndTest: string, values: readonly string[]): Iterable<string> {
  for (let from = 0; from < values.length; from += VALUES_PER_LINE)
    yield `  acl ${nameAndTest} ${values.slice(from, from + VALUES_PER_LINE).join(" ")}`;
}

/**
 * An ACL that keeps the two families apart. HAProxy would find all IPv4 addresses in `::/0`, and the 6to4 address `2002:c000:201::` in
 * `192.0.2.0/24`. So IPv4 networks go into `MAPPED`, and IPv6 networks leave that out. Texts that are no networks match nobody.
 */
function networks(name: string, sample: string, cidrs: readonly string[]): Iterable<string> {
  const patterns = cidrs.flatMap((cidr) => {
    const bits = bitsOf(cidr);
    if (bits === undefined || bits.startsWith(MAPPED)) return [];
    if (bits.startsWith("4")) return [`::ffff:${networkText(bits).split("/")[0]}/${95 + bits.length}`];
    if (!MAPPED.startsWith(bits)) return [networkText(bits)];
    return Array.from(MAPPED.slice(bits.length), (bit, at) =>
      networkText(`${MAPPED.slice(0, bits.length + at)}${1 - Number(bit)}`),
    );
  });
  return patterns.length > 0 ? acl(`${name} ${sample} -m ip`, patterns) : [`  acl ${name} always_false`];
}

/** For the frontend, after the answers that everyone gets. A host may have no firewall, so the router itself limits IPv6. */
export function strangers({ ipv4Cidrs, ipv6Cidrs = [] }: ClientSettings): string[] {
  if (ipv4Cidrs === undefined && ipv6Cidrs.length === 0) return [];
  const admitted = ["127.0.0.1", "::1", ...(ipv4Cidrs ?? ["0.0.0.0/0"]), ...ipv6Cidrs];
  return [...networks("admitted", "src", admitted), "  use_backend none unless admitted"];
}

/** For the frontend, once `txn.client` is the peer. */
export function proxies({ trustedProxies = [], edgeProxies = [] }: ClientSettings): string[] {
  if (trustedProxies.length + edgeProxies.length === 0) return [DROP_CLAIMS];
  return [
    ...networks("own_proxy", "var(txn.client)", trustedProxies),
    ...networks("edge_proxy", "var(txn.client)", edgeProxies),
    "  http-request set-var(txn.hop0) src if own_proxy || edge_proxy",
    "  acl proxy var(txn.hop0) -m found",
    `${DROP_CLAIMS} unless proxy`,
    "  http-request set-var(txn.scheme) str(https) if proxy { req.hdr(x-forwarded-proto) -i https }",
    // HAProxy does not split within quotes, so a visitor's quote would swallow the addresses that proxies have appended.
    String.raw`  http-request replace-header X-Forwarded-For '^.*(?:"|,(?=(?:[^,]*,){${MOST_PROXIES}}))(.*)' '?\1' if proxy`,
    String.raw`  http-request replace-value X-Forwarded-For '^\[([^]]*)]' '\1' if proxy`,
    ...Array.from({ length: trustedProxies.length > 0 ? MOST_PROXIES : 1 }, (_, at) =>
      hop(at + 1, edgeProxies.length > 0),
    ).flat(),
  ];
}

/** If the client so far is a proxy, takes the address before it in `X-Forwarded-For`. Anything but an address ends the search. */
function hop(number: number, hasEdge: boolean): string[] {
  // All IPv4 addresses in the form of IPv6 are in one /64, and so would share a limit.
  const address = `req.hdr_ip(x-forwarded-for,-${number}),regsub(^::ffff:,)`;
  const take = `  http-request set-var(txn.client) ${address},set-var(txn.hop${number})`;
  const isSet = (name: string) => `{ var(txn.${name}) -m found }`;
  const isNext = isSet(`hop${number - 1}`);
  const overEdge = `${take},set-var(txn.edge) if ${isNext} !${isSet(`hop${number}`)} !${isSet("edge")} edge_proxy`;
  return [`${take} if ${isNext} own_proxy`, ...(hasEdge ? [overEdge] : [])];
}

/** For the backend of a route with `cidrs`. */
export function networkCheck(cidrs: readonly string[]): string[] {
  if (admittedBy(cidrs) === EVERYONE) return [];
  return [...networks("allowed", "var(txn.client)", cidrs), "  http-request deny unless allowed"];
}
